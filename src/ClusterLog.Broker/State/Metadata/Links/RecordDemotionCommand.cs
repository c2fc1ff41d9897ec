using ClusterLog.Protocol.Links;
using ClusterLog.Protocol.Serialization;
using ClusterLog.Replication.Foundation.Features;

namespace ClusterLog.Broker.State.Metadata;

/// <summary>Records what became of a promoted topic at the link's source. Done and Spared are final.</summary>
[Command(221, Level = FeatureLevel.Failover, Feature = Fencing)]
internal sealed partial record RecordDemotionCommand(long LinkId, string Topic, SourceDemotion Result) : LinkCommand
{
    private const string Fencing = "fencing a link's source";

    /// <summary>The feature level that a link's definition needs.</summary>
    public static (int Level, string What) NeededBy(LinkDefinition link) =>
        link.FencesSource ? (FeatureLevel.Failover, Fencing) : FeatureGate.None;

    protected override Applied ApplyTo(MetadataSnapshot before, LinkInfo link)
    {
        if (!link.Mirrors.TryGetValue(Topic, out var mirror) || !mirror.AwaitsDemotion)
        {
            return Applied.Done(before);
        }

        return Applied.Done(LinkRules.With(before, link.With([mirror with { SourceDemotion = Result }])));
    }
}
