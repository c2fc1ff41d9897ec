using System.Globalization;

namespace ClusterLog.Protocol;

/// <summary>
/// A record's id, written <c>TIME-OFFSET</c>. Ids increase with the offset, and never change. They sort by time, then
/// by offset.
/// </summary>
/// <param name="Time">
/// The highest timestamp in the partition up to the end of the record's batch, in Unix milliseconds, and at least 1.
/// </param>
/// <param name="Offset">The record's offset.</param>
public readonly record struct RecordId(long Time, long Offset) : IComparable<RecordId>
{
    /// <summary><c>0-0</c>, which is lower than the id of any record.</summary>
    public static RecordId Min => default;

    /// <summary>An id that is higher than that of any record.</summary>
    public static RecordId Max => new(long.MaxValue, long.MaxValue);

    /// <summary>Returns whether the left id is lower than the right one.</summary>
    public static bool operator <(RecordId left, RecordId right) => left.CompareTo(right) < 0;

    /// <summary>Returns whether the left id is higher than the right one.</summary>
    public static bool operator >(RecordId left, RecordId right) => left.CompareTo(right) > 0;

    /// <summary>Returns whether the left id is lower than or equal to the right one.</summary>
    public static bool operator <=(RecordId left, RecordId right) => left.CompareTo(right) <= 0;

    /// <summary>Returns whether the left id is higher than or equal to the right one.</summary>
    public static bool operator >=(RecordId left, RecordId right) => left.CompareTo(right) >= 0;

    /// <summary>The lowest id with this time, for the start of a range.</summary>
    public static RecordId FirstAt(long time) => new(time, 0);

    /// <summary>The highest id with this time, for the end of a range.</summary>
    public static RecordId LastAt(long time) => new(time, long.MaxValue);

    /// <summary>Parses <c>TIME-OFFSET</c>: two decimal numbers without signs.</summary>
    public static bool TryParse(ReadOnlySpan<char> text, out RecordId id)
    {
        id = default;
        var dash = text.IndexOf('-');
        if (dash < 0
            || !long.TryParse(text[..dash], NumberStyles.None, CultureInfo.InvariantCulture, out var time)
            || !long.TryParse(text[(dash + 1)..], NumberStyles.None, CultureInfo.InvariantCulture, out var offset))
        {
            return false;
        }

        id = new(time, offset);
        return true;
    }

    /// <summary>The next higher id, which makes a lower bound exclusive. <see cref="Max"/> stays as it is.</summary>
    public RecordId Next() =>
        Offset < long.MaxValue ? new(Time, Offset + 1) : Time < long.MaxValue ? FirstAt(Time + 1) : Max;

    /// <summary>The next lower id, which makes an upper bound exclusive. <see cref="Min"/> stays as it is.</summary>
    public RecordId Previous() => Offset > 0 ? new(Time, Offset - 1) : Time > 0 ? LastAt(Time - 1) : Min;

    /// <inheritdoc/>
    public int CompareTo(RecordId other) => (Time, Offset).CompareTo((other.Time, other.Offset));

    /// <summary>Returns <c>TIME-OFFSET</c>, such as <c>1700000000000-42</c>.</summary>
    public override string ToString() => string.Create(CultureInfo.InvariantCulture, $"{Time}-{Offset}");
}
