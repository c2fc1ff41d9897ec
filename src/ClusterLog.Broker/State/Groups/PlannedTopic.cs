using System.Collections.Immutable;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Broker.State.Groups;

/// <summary>A topic in a <see cref="PlanCommand"/>.</summary>
/// <param name="Name">The topic's name.</param>
/// <param name="CreatedAt">The metadata entry that created it.</param>
/// <param name="Members">For each partition, from 1, which of the plan's members is to have it; 0 for none.</param>
/// <param name="FirstAdded">The result of <see cref="AddedPartitions.FindFirst"/>.</param>
[WireRecord]
internal sealed partial record PlannedTopic(
    string Name, long CreatedAt, ImmutableArray<int> Members, [WireOptional] int? FirstAdded = null);
