using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>The backlog of the subscription that is furthest behind in a partition.</summary>
/// <param name="Records">Records that wait for a worker.</param>
/// <param name="OldestMs">The oldest one's timestamp; -1: unknown, or there is none.</param>
/// <param name="GrowthPerSecond">The recent growth in records; negative while the backlog shrinks.</param>
/// <param name="DrainMs">The estimated time to drain it at the recent rate; -1: unknown or never.</param>
[WireRecord]
internal sealed partial record ReportedBacklog(
    string Subscription, long Records, long OldestMs, double GrowthPerSecond, long DrainMs);
