using System.Collections.Immutable;
using ClusterLog.Protocol.Serialization;
using ClusterLog.Replication.Foundation.Features;

namespace ClusterLog.Broker.State.Metadata;

/// <summary>Records split offsets, which opens the parents' children. The first offset of a parent counts.</summary>
/// <param name="Topic">The topic's name.</param>
/// <param name="PartitionCount">The <see cref="GrowthStep.To"/> of the growth that is meant.</param>
/// <param name="Splits">Each parent with its offset.</param>
[Command(231, Level = FeatureLevel.OrderedGrowth, Feature = GrowthRules.Feature)]
internal sealed partial record SplitPartitionsCommand(
    string Topic, int PartitionCount, ImmutableArray<(int Parent, long Offset)> Splits) : MetadataCommand;
