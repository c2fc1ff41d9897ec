using ClusterLog.Protocol;
using ClusterLog.Protocol.Serialization;
using ClusterLog.Replication.Foundation.Features;

namespace ClusterLog.Broker.State.Metadata;

/// <summary>Sets <see cref="TopicConfig.Demotion"/>. Safe to repeat.</summary>
/// <param name="Reason">Empty to undo a demotion.</param>
/// <param name="NowMs">The proposer's time, so that an undo does not let the topic expire at once.</param>
[Command(220, Level = FeatureLevel.Failover, Feature = "demoting a topic")]
internal sealed partial record DemoteTopicCommand(string Name, string Reason, long NowMs) : MetadataCommand
{
    public Applied ApplyTo(MetadataSnapshot before)
    {
        if (!before.Topics.TryGetValue(Name, out var topic))
        {
            return Applied.RefuseUnknownTopic(before, Name);
        }

        if (topic.IsInternal || Name == InternalTopics.Audit)
        {
            return Applied.Refuse(before, ErrorCode.InvalidArgument, $"Internal topic '{Name}' cannot be demoted.");
        }

        if (topic.Config.IsMirror)
        {
            return Applied.Refuse(before, ErrorCode.ReadOnlyMirror, topic.Partitions[0].DescribeReadOnly());
        }

        if (topic.Config.Demotion == Reason)
        {
            return Applied.Done(before);
        }

        var after = TopicConfigRules.WithConfig(before, topic, topic.Config with { Demotion = Reason });
        return Applied.Done(Reason.Length > 0 ? after : ExpiryRules.Postpone(after, Name, NowMs));
    }
}
