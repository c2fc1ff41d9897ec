using ClusterLog.Broker.State.Machines;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Broker.State.Partitions;

/// <summary>
/// Sets <see cref="ProducerTable.TracksResumed"/>. Needs
/// <see cref="Foundation.Features.FeatureLevel.Resilience"/>.
/// </summary>
[Command(42, Exact = true)]
internal sealed partial record TrackResumedCommand : IPartitionCommand;
