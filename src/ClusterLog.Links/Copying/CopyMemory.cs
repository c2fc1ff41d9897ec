using System.Runtime.CompilerServices;
using ClusterLog.Broker.Foundation;
using ClusterLog.Broker.Services;
using ClusterLog.Protocol.Tracking;

namespace ClusterLog.Links.Copying;

/// <summary>
/// Bounds the records that all links of one broker have fetched and not yet committed, except for those of stalled
/// appends. Thread safe.
/// </summary>
internal sealed class CopyMemory(TimeProvider time)
{
    /// <summary>The size of a fetch that expects no backlog.</summary>
    public const int FetchBytesMin = 256 << 10;

    private const int FetchBytesMax = 4 << 20;

    /// <summary>What the fetches with a backlog ask for together.</summary>
    private const int BacklogBytesMax = 8 << 20;

    /// <summary>At this limit, fetches wait.</summary>
    private static readonly MemoryShare Budget = new(24 << 20, BytesMin: 16 << 20);

    private static readonly ConditionalWeakTable<ClientServices, CopyMemory> ByBroker = [];

    private int _backlogs;

    public ByteGate Held { get; } = new(Budget.Bytes, time);

    /// <summary>
    /// Whether a partition may fetch while its append is in progress. The rest of the budget is kept for the others,
    /// so that a slow partition does not hold them up.
    /// </summary>
    public bool MayPrefetch => Held.Taken < Budget.Bytes / 2;

    public int BacklogFetchBytes =>
        Math.Clamp(BacklogBytesMax / Math.Max(1, Volatile.Read(ref _backlogs)), FetchBytesMin, FetchBytesMax);

    public static CopyMemory Of(ClientServices services) => ByBroker.GetValue(services, static one => new(one.Time));

    /// <summary>Counts a fetch loop that has entered (1) or left (-1) a backlog.</summary>
    public void CountBacklog(int change) => Interlocked.Add(ref _backlogs, change);
}
