using System.Buffers.Binary;
using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using System.Text.Unicode;
using ClusterLog.Client;

namespace ClusterLog.Cli.Records;

/// <summary>
/// Derives a record's message id. The derivations must never change: an input that is sent again after an upgrade has to
/// get the same ids.
/// </summary>
/// <param name="IdOf">The id of a record, given its number from 1. Throws <see cref="FormatException"/> if it has none.</param>
/// <param name="IsPositional">Whether ids change when records are inserted or removed.</param>
internal sealed record MessageIdSource(Func<ProducerRecord, long, string> IdOf, bool IsPositional = false)
{
    private const string FieldPrefix = "field:";
    private const int IdBytesMax = 255;

    /// <summary>The name for the first record, then name/2, name/3.</summary>
    public static MessageIdSource Numbered(string name) => new(
        (_, number) => number == 1 ? name : string.Create(CultureInfo.InvariantCulture, $"{name}/{number}"), IsPositional: true);

    /// <summary>Parses "content", "key" or "field:NAME".</summary>
    public static bool TryParse(string text, out MessageIdSource? source)
    {
        source = text.ToLowerInvariant() switch
        {
            "content" => new((record, _) => HashContent(record)),
            "key" => new((record, _) => ToId(record.Key.GetValueOrDefault().Span, "the key")),
            not FieldPrefix when text.StartsWith(FieldPrefix, StringComparison.OrdinalIgnoreCase) =>
                new((record, _) => ReadField(record.Value.GetValueOrDefault(), text[FieldPrefix.Length..])),
            _ => null,
        };
        return source is not null;
    }

    private static string ReadField(ReadOnlyMemory<byte> value, string path)
    {
        try
        {
            using var document = JsonDocument.Parse(value);
            var (json, name) = (document.RootElement, path);
            while (json.Field(name) is null && name.Split('.', 2) is [var outer, var rest] && json.Field(outer) is { } inner)
            {
                (json, name) = (inner, rest);
            }

            return ToId(Encoding.UTF8.GetBytes(json.Text(name) ?? string.Empty), $"the field '{path}'");
        }
        catch (JsonException error)
        {
            throw new FormatException($"the value is not JSON, so it has no field '{path}' for the message id", error);
        }
    }

    private static string ToId(ReadOnlySpan<byte> bytes, string origin) => bytes.Length switch
    {
        0 => throw new FormatException($"the message id comes from {origin}, which is missing or empty"),
        <= IdBytesMax when Utf8.IsValid(bytes) => Encoding.UTF8.GetString(bytes),
        _ => Convert.ToHexStringLower(SHA256.HashData(bytes)),
    };

    private static string HashContent(ProducerRecord record)
    {
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        Append(hash, record.Key);
        Append(hash, record.Value);
        Append(hash, Encoding.UTF8.GetBytes(record.RoutingKey ?? string.Empty));
        foreach (var header in record.Headers ?? [])
        {
            Append(hash, Encoding.UTF8.GetBytes(header.Name));
            Append(hash, header.Value);
        }

        return Convert.ToHexStringLower(hash.GetHashAndReset());
    }

    // The length keeps ("ab", "c") apart from ("a", "bc"), and null apart from empty.
    private static void Append(IncrementalHash hash, ReadOnlyMemory<byte>? bytes)
    {
        Span<byte> length = stackalloc byte[sizeof(int)];
        BinaryPrimitives.WriteInt32LittleEndian(length, bytes?.Length ?? -1);
        hash.AppendData(length);
        hash.AppendData(bytes.GetValueOrDefault().Span);
    }
}
