using ClusterLog.Broker.State.Metadata;

namespace ClusterLog.Broker.State.Groups;

/// <summary>Describes a group for native clients.</summary>
internal sealed class DescribeGroupWork(PartitionInfo coordinator, string name) : ReadGroupWork<GroupDetails>(coordinator, name)
{
    /// <summary>Whether offsets carry topic ids.</summary>
    public bool WantsIds { get; init; }

    protected override void Read(ConsumerGroup group, MetadataSnapshot metadata)
    {
        var details = GroupDescription.Of(group, WantsIds ? metadata : null);
        Complete(details with { Waits = [.. Machine!.Gate.Describe(Name)] });
    }
}
