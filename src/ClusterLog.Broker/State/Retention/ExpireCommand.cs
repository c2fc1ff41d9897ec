using ClusterLog.Broker.State.Machines;
using ClusterLog.Broker.State.Queues;
using ClusterLog.Protocol.Serialization;
using ClusterLog.Raft;

namespace ClusterLog.Broker.State.Retention;

/// <summary>Deletes records that exceed a limit but lie between <see cref="ScheduledWork"/>, where a trim cannot reach them.</summary>
/// <param name="Subscription">The subscription that drops them; zero to delete them from the partition.</param>
/// <param name="End">The offset that the limit has reached. For the partition, the new <see cref="IRetentionHost.ExpiredTo"/>.</param>
/// <param name="Ranges">The records to delete: ascending, below <paramref name="End"/>.</param>
[Command(12)]
internal sealed partial record ExpireCommand(
    [WireField(Max = long.MaxValue)] LogIndex Subscription,
    [WireField(Min = 0)] long End,
    [WireCodec(typeof(QueueRangesCodec))] IReadOnlyList<(long First, long End)> Ranges) : IPartitionCommand
{
    /// <summary>Maximum number of ranges in one command. The rest follow in later ones.</summary>
    public const int RangesMax = 10_000;
}
