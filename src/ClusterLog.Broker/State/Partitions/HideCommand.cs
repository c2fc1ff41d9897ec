using ClusterLog.Broker.State.Machines;
using ClusterLog.Broker.State.Queues;
using ClusterLog.Protocol.Messages;
using ClusterLog.Protocol.Serialization;
using ClusterLog.Replication.Foundation.Features;

namespace ClusterLog.Broker.State.Partitions;

/// <summary>Hides offsets from reads by id. Needs <see cref="FeatureLevel.Streams"/>.</summary>
/// <param name="Ranges">Ascending. They may include offsets without a record.</param>
/// <param name="LastId">The highest id of their records.</param>
[Command(114)]
internal sealed partial record HideCommand(
    [WireCodec(typeof(QueueRangesCodec))] IReadOnlyList<(long First, long End)> Ranges,
    WireRecordId LastId) : IPartitionCommand;
