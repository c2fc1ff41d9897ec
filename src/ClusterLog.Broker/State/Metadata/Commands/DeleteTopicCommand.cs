using ClusterLog.Protocol.Serialization;
using ClusterLog.Replication.Foundation.Features;

namespace ClusterLog.Broker.State.Metadata;

/// <summary>Takes a topic and its partitions out of the metadata; its groups' ids are never used again.</summary>
/// <param name="Name">The topic's name.</param>
[Command(3)]
internal sealed partial record DeleteTopicCommand(string Name) : MetadataCommand
{
    /// <summary>Whether its subscriptions keep their records; see <see cref="RetirementRules"/>.</summary>
    [WireOptional]
    public bool Retires { get; init; }

    /// <summary>If not 0, the version that the topic's expiry entry must still have.</summary>
    [WireOptional]
    public long ExpiryVersion { get; init; }

    public override (int Level, string What) NeededByValues()
    {
        if (ExpiryVersion != 0)
        {
            return (FeatureLevel.Failover, "a deletion that depends on the expiry time");
        }

        return Retires ? (FeatureLevel.Streams, "keeping the subscriptions of a deleted topic") : FeatureGate.None;
    }
}
