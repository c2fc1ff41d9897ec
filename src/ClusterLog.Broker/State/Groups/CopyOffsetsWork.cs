using ClusterLog.Broker.State.Metadata;
using ClusterLog.Protocol.Links;

namespace ClusterLog.Broker.State.Groups;

/// <summary>Proposes the offsets of those topics that a link still copies, unless they change nothing.</summary>
internal sealed class CopyOffsetsWork(PartitionInfo coordinator, long linkId, CopiedGroup copy)
    : GroupWork<GroupResult>(coordinator)
{
    public override void ServeBy(GroupCoordinator machine)
    {
        var metadata = machine.Metadata;
        var link = metadata.Links.Values.FirstOrDefault(one => one.Id == linkId);
        var offsets = copy.Offsets.RemoveAll(offset =>
            link?.Mirrors.GetValueOrDefault(offset.Topic) is null or { State: MirrorState.Promoted }
            || (long?)metadata.Topics.GetValueOrDefault(offset.Topic)?.CreatedAt.Value != offset.CreatedAt
            || offset.Partition >= metadata.Topics[offset.Topic].Partitions.Length);
        var command = new CopyOffsetsCommand(copy with { Offsets = offsets }, machine.UnixNow, machine.Limits);
        if ((offsets.IsEmpty ? GroupResult.Done : machine.Preview(command)) is { } unchanged)
        {
            Complete(unchanged);
        }
        else
        {
            machine.Propose(this, command);
        }
    }

    protected override GroupResult ToAnswer(GroupResult result) => result;
}
