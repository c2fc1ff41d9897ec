using System.Text.Json;
using ClusterLog.Broker.Foundation.Options;
using ClusterLog.Broker.Hosting.Options;
using ClusterLog.Protocol.Text;

namespace ClusterLog.Server.Configuration;

/// <summary>
/// Reads a file such as <c>{ "BrokerId": 1, "Limits": { "FrameBytesMax": "8 MiB" } }</c>. Comments and trailing commas
/// are allowed; case does not matter; a list becomes a text with commas; null is the same as absent.
/// </summary>
internal static class JsonSource
{
    /// <summary>Maximum size of the file.</summary>
    public const int FileBytesMax = 1 << 20;

    private static readonly JsonDocumentOptions Lenient = new()
    {
        AllowTrailingCommas = true,
        CommentHandling = JsonCommentHandling.Skip,
        MaxDepth = 8,
    };

    public static SourceContent Read(string file)
    {
        try
        {
            // Pipes and devices have no length, so the limit is enforced while reading.
            using var stream = File.OpenRead(HomePath.Expand(file));
            var bytes = new byte[FileBytesMax + 1];
            var length = stream.ReadAtLeast(bytes, bytes.Length, throwOnEndOfStream: false);
            if (length > FileBytesMax)
            {
                return Failed(file, $"more than the limit of {OptionText.FormatBytes(FileBytesMax)}");
            }

            using var reader = new StreamReader(new MemoryStream(bytes, 0, length));
            return Parse(file, reader.ReadToEnd());
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException or ArgumentException)
        {
            return Failed(file, error switch
            {
                _ when Directory.Exists(file) => "a directory",
                FileNotFoundException or DirectoryNotFoundException => "no such file",
                UnauthorizedAccessException => "a file that this user may not read",
                ArgumentException or PathTooLongException => "an invalid path",
                _ => $"a read error ({error.Message.TrimEnd('.')})",
            });
        }
    }

    /// <param name="file">For messages.</param>
    /// <param name="json">The file's text.</param>
    public static SourceContent Parse(string file, string json)
    {
        try
        {
            using var document = JsonDocument.Parse(json, Lenient);
            if (document.RootElement.ValueKind != JsonValueKind.Object)
            {
                return Failed(file, document.RootElement.ValueKind.ToString().ToLowerInvariant());
            }

            var values = new List<ConfiguredValue>();
            Flatten(document.RootElement, "", file, values);
            return new SourceContent(values, Repeated(values)) { Warnings = [.. EncodingWarnings(values)] };
        }
        catch (JsonException error)
        {
            return Failed(file, string.IsNullOrWhiteSpace(json) ? "an empty file" : Describe(error));
        }
        catch (InvalidOperationException)
        {
            // An escaped lone surrogate is only detected when its string is read.
            return Failed(file, "a \\u escape that is half of a surrogate pair");
        }
    }

    // The library's message is left out: it can quote the rest of the file, secrets included.
    private static string Describe(JsonException error) =>
        $"invalid JSON at line {error.LineNumber + 1}, column {error.BytePositionInLine + 1}";

    // Not an error: a broker may already have its data under such a name.
    private static IEnumerable<string> EncodingWarnings(List<ConfiguredValue> values) => values
        .Where(value => value.Text.Contains('\ufffd', StringComparison.Ordinal))
        .Select(value => $"{value.Origin} contains bytes that are not UTF-8; save the file as UTF-8.");

    private static void Flatten(JsonElement element, string prefix, string file, List<ConfiguredValue> values)
    {
        foreach (var property in element.EnumerateObject())
        {
            var path = prefix + property.Name;
            if (property.Value.ValueKind == JsonValueKind.Object)
            {
                Flatten(property.Value, path + ".", file, values);
            }
            else if (property.Value.ValueKind != JsonValueKind.Null)
            {
                values.Add(new ConfiguredValue(path, TextOf(property.Value), $"{file}: {path}"));
            }
        }
    }

    private static string TextOf(JsonElement value) => value.ValueKind == JsonValueKind.Array
        ? string.Join(",", value.EnumerateArray().Select(item => item.ToString()))
        : value.ToString();

    private static List<OptionError> Repeated(List<ConfiguredValue> values) =>
    [
        .. values.GroupBy(value => value.Path, StringComparer.OrdinalIgnoreCase)
            .Where(group => group.Count() > 1)
            .Select(group => new OptionError(
                group.Last().Origin, string.Join(" and ", group.Select(value => value.Text)), "each key once")),
    ];

    private static SourceContent Failed(string file, string found) =>
        new([], [new OptionError("--config " + file, found, "a file that can be read and holds one JSON object")]) { IsUnreadable = true };
}
