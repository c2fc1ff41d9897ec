using ClusterLog.Broker.State.Metadata;

namespace ClusterLog.Broker.State.Groups.Growth;

/// <summary>One group's state in one grown topic.</summary>
internal sealed class TrackedTopic(TopicInfo topic, TopicWaits waits)
{
    public TopicInfo Topic { get; set; } = topic;

    public TopicWaits Waits => waits;

    public ChildStarts Starts { get; } = new();

    public int RebalancesLeft { get; set; }

    public bool NeedsRebalance { get; set; }

    /// <summary>
    /// Whether a coordinator may have removed partitions from the classic assignment. The consumers then believe
    /// that all are assigned, and never rebalance by themselves.
    /// </summary>
    public bool MayBeEdited { get; set; }
}
