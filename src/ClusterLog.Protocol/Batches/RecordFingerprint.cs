using System.Buffers.Binary;
using System.Globalization;
using System.Security.Cryptography;
using System.Text;

namespace ClusterLog.Protocol.Batches;

/// <summary>
/// Identifies a record by its content, so that a dead letter can be matched with its original. A topic id cannot do
/// that: it changes in a restore, stays when a recovery reuses offsets, and is missing from older letters.
/// </summary>
/// <remarks>
/// The first 8 bytes of a SHA-256 as a little-endian number, with the lowest bit set so that 0 means none. Clients and
/// brokers both compute it, so it must never change. The hash covers:
/// <code>
/// i64 timestamp, key, value, then the name and value of each header that is not a dead-letter header
/// every field after the timestamp:  i64 length (-1 for null), bytes
/// </code>
/// </remarks>
internal static class RecordFingerprint
{
    public const long None = 0;

    private const string LetterPrefix = "clusterlog.failed.";

    public static long Of(
        long timestamp, ReadOnlyMemory<byte>? key, ReadOnlyMemory<byte>? value, IEnumerable<RecordHeader> headers)
    {
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        Append(hash, timestamp);
        Append(hash, key);
        Append(hash, value);
        foreach (var header in headers.Where(static one => !one.Key.StartsWith(LetterPrefix, StringComparison.Ordinal)))
        {
            Append(hash, Encoding.UTF8.GetBytes(header.Key));
            Append(hash, header.Value);
        }

        return Finish(hash);
    }

    /// <summary>The fingerprint of a record that could not be copied, of which only a timestamp is known.</summary>
    public static long OfTimestamp(long timestamp)
    {
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        Append(hash, timestamp);
        return Finish(hash);
    }

    /// <summary>The fingerprint of a dead letter's original; <see cref="None"/> unless a broker wrote it.</summary>
    public static long OfOriginal(ReadOnlyMemory<byte>? key, ReadOnlyMemory<byte>? value, RecordHeader[] headers)
    {
        var text = Array.Find(headers, static one => one.Key == LetterPrefix + "timestamp").Value.GetValueOrDefault();
        if (!long.TryParse(text.Span, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var timestamp))
        {
            return None;
        }

        var isSubstitute = Array.Exists(headers, static one => one.Key == LetterPrefix + "content");
        return isSubstitute ? OfTimestamp(timestamp) : Of(timestamp, key, value, headers);
    }

    private static void Append(IncrementalHash hash, ReadOnlyMemory<byte>? bytes)
    {
        Append(hash, bytes?.Length ?? -1L);
        hash.AppendData(bytes.GetValueOrDefault().Span);
    }

    private static void Append(IncrementalHash hash, long number)
    {
        Span<byte> bytes = stackalloc byte[sizeof(long)];
        BinaryPrimitives.WriteInt64LittleEndian(bytes, number);
        hash.AppendData(bytes);
    }

    private static long Finish(IncrementalHash hash) =>
        BinaryPrimitives.ReadInt64LittleEndian(hash.GetHashAndReset()) | 1;
}
