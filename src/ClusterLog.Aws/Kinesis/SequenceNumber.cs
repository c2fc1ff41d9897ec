using System.Globalization;
using System.Text;
using ClusterLog.Aws.Wire;
using ClusterLog.Protocol;

namespace ClusterLog.Aws.Kinesis;

/// <summary>A place in a shard. Its text has a fixed width, so it sorts as text and as a number.</summary>
/// <remarks>
/// <code>4 | shard (5 digits) | time of a record id (20) | position (20) | checksum of the stream's name (10)</code>
/// Backups and links keep record ids, so a record has the same number in a copy. The time comes first because a copy
/// reuses the offsets that it missed, and the KCL drops records whose numbers are not above its checkpoint.
/// A record's position is 2 × offset + 1. An even position lies between two records, so reading at it and after it
/// are the same: a continuation number works with both.
/// </remarks>
internal readonly record struct SequenceNumber(int Shard, long Time, long Position, uint Stream)
{
    private const int Length = 56;

    /// <summary>The id of the record that it names or follows. The offset is -1 at the start of a shard.</summary>
    public RecordId Record => new(Time, (Position - 1) >> 1);

    public static SequenceNumber StartOf(string stream, int shard) =>
        new(shard, 0, 0, EventStream.Crc32(Encoding.UTF8.GetBytes(stream)));

    /// <summary>Above the numbers of all records of a closed shard.</summary>
    public static SequenceNumber EndOf(string stream, int shard) =>
        StartOf(stream, shard) with { Time = long.MaxValue, Position = long.MaxValue - 1 };

    /// <summary>Null if it is malformed.</summary>
    public static SequenceNumber? Parse(string text) =>
        text is ['4', ..] && text.Length == Length && text.All(char.IsAsciiDigit)
        && int.TryParse(text[1..6], CultureInfo.InvariantCulture, out var shard)
        && long.TryParse(text[6..26], CultureInfo.InvariantCulture, out var time)
        && long.TryParse(text[26..46], CultureInfo.InvariantCulture, out var position)
        && uint.TryParse(text[46..], CultureInfo.InvariantCulture, out var stream)
            ? new SequenceNumber(shard, time, position, stream)
            : null;

    /// <summary>The number of a record of the same shard.</summary>
    public SequenceNumber Of(RecordId id) => this with { Time = id.Time, Position = (2 * id.Offset) + 1 };

    /// <summary>The place between a record of the same shard and the next.</summary>
    public SequenceNumber After(RecordId id) => this with { Time = id.Time, Position = (2 * id.Offset) + 2 };

    /// <summary>The lowest id that a read at or after the number returns.</summary>
    public RecordId FirstId(bool isAfter) => new(Time, (Position / 2) + (isAfter ? Position % 2 : 0));

    public override string ToString() =>
        string.Create(CultureInfo.InvariantCulture, $"4{Shard:D5}{Time:D20}{Position:D20}{Stream:D10}");
}
