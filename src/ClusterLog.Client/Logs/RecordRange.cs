using ClusterLog.Client.Connections;
using ClusterLog.Protocol;

namespace ClusterLog.Client;

/// <summary>Selects the records between two ids. By default it selects all, oldest first.</summary>
public sealed record RecordRange
{
    /// <summary>The lowest id, inclusive. For an exclusive bound, use <see cref="RecordId.Next"/>.</summary>
    public RecordId From { get; init; } = RecordId.Min;

    /// <summary>The highest id, inclusive. For an exclusive bound, use <see cref="RecordId.Previous"/>.</summary>
    public RecordId To { get; init; } = RecordId.Max;

    /// <summary>Whether to read from <see cref="To"/> down to <see cref="From"/>; default false.</summary>
    public bool IsReverse { get; init; }

    /// <summary>The maximum number of records in all pages together; by default unlimited.</summary>
    public long CountMax { get; init; } = long.MaxValue;

    /// <summary>
    /// The maximum size of a page in bytes; default 1 MiB. A page has at least one record, whatever its size.
    /// </summary>
    public int PageBytesMax { get; init; } = 1 << 20;

    /// <summary>The offsets that earlier pages have left to read.</summary>
    internal (long First, long End) Offsets { get; init; } = (0, long.MaxValue);

    /// <summary>If the first page does not fit into this, it is empty, and its rest is the whole range.</summary>
    internal ReadAllowance? Allowance { get; init; }
}
