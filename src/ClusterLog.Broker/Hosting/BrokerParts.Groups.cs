using ClusterLog.Broker.State.Groups;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.State.Partitions;

namespace ClusterLog.Broker.Hosting;

/// <content>Consumer groups.</content>
internal sealed partial class BrokerParts
{
    /// <summary>What a message between brokers holds beside a state.</summary>
    private const int FrameOverheadBytes = 1 << 20;

    public GroupServices Groups { get; private set; } = null!;

    private GroupServices NewGroupServices() => new()
    {
        Metadata = () => Metadata.Snapshot,
        Options = Options.Groups,
        CommandBytesMax = Options.Limits.FrameBytesMax,
        StateBytesMax = Options.Limits.PeerFrameBytesMax - FrameOverheadBytes,
    };

    private IPartitionMachine NewMachine(PartitionInfo partition) =>
        partition.IsInternal ? new GroupCoordinator(partition, Groups) : new Partition(partition);
}
