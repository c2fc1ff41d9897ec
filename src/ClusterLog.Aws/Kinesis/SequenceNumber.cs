using System.Globalization;
using ClusterLog.Aws.Wire;

namespace ClusterLog.Aws.Kinesis;

/// <summary>The sequence numbers of one shard. They have a fixed width, so they sort as text and as numbers.</summary>
/// <remarks>
/// <code>4 | checksum of the topic's id (10 digits) | shard (5) | position (20)</code>
/// A record's position is 2 × offset + 1. An even position lies between two records, so reading at it and after it
/// are the same: a continuation number works with both. The checksum keeps a checkpoint of a deleted stream from
/// skipping records of the next stream of that name.
/// </remarks>
internal readonly struct SequenceNumber(Guid topicId, int shard)
{
    private const int PositionDigits = 20;

    private readonly string _prefix =
        string.Create(CultureInfo.InvariantCulture, $"4{EventStream.Crc32(topicId.ToByteArray()):D10}{shard:D5}");

    public string Of(long offset) => Format((2 * (ulong)offset) + 1);

    public string Before(long offset) => Format(2 * (ulong)offset);

    /// <summary>The offset at which a read at or after the number starts; null unless it is of this shard.</summary>
    public long? FindStart(string text, bool isAfter) =>
        text.Length == _prefix.Length + PositionDigits
        && text.StartsWith(_prefix, StringComparison.Ordinal)
        && text.All(char.IsAsciiDigit)
        && long.TryParse(text.AsSpan(_prefix.Length), NumberStyles.None, CultureInfo.InvariantCulture, out var position)
            ? (position / 2) + (isAfter ? position % 2 : 0)
            : null;

    private string Format(ulong position) => string.Create(CultureInfo.InvariantCulture, $"{_prefix}{position:D20}");
}
