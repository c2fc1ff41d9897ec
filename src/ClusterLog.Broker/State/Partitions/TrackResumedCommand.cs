using ClusterLog.Broker.State.Machines;
using ClusterLog.Protocol.Serialization;
using ClusterLog.Replication.Foundation.Features;

namespace ClusterLog.Broker.State.Partitions;

/// <summary>
/// Sets <see cref="ProducerTable.TracksResumed"/>. Needs
/// <see cref="FeatureLevel.Resilience"/>.
/// </summary>
[Command(42, Exact = true)]
internal sealed partial record TrackResumedCommand : IPartitionCommand;
