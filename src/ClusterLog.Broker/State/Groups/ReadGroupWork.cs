using ClusterLog.Broker.State.Metadata;
using ClusterLog.Protocol;
using ClusterLog.Replication.Shards;

namespace ClusterLog.Broker.State.Groups;

/// <summary>A linearizable read of a group: it fails on a leader that has been replaced and does not know it yet.</summary>
internal abstract class ReadGroupWork<TAnswer>(PartitionInfo coordinator, string name) : GroupWork<TAnswer>(coordinator)
    where TAnswer : class
{
    protected string Name => name;

    public override void ServeBy(GroupCoordinator machine) =>
        machine.Replica.RequestRead(new ConfirmedRead(this) { DeadlineMilliseconds = DeadlineMilliseconds });

    /// <summary>Completes or refuses the work.</summary>
    protected abstract void Read(ConsumerGroup group, MetadataSnapshot metadata);

    /// <summary>The same if the coordinator does not have the group.</summary>
    protected virtual void ReadMissing(MetadataSnapshot metadata) => Refuse(GroupTable.Unknown(name));

    protected override TAnswer ToAnswer(GroupResult result) => throw new InvalidOperationException("A read proposes nothing.");

    private void OnConfirmed()
    {
        if (Machine!.Find(name) is { } found)
        {
            Read(found, Machine.Metadata);
        }
        else
        {
            ReadMissing(Machine.Metadata);
        }
    }

    private sealed class ConfirmedRead(ReadGroupWork<TAnswer> work) : PendingRead
    {
        protected override void OnCompleted() => work.OnConfirmed();

        protected override void OnFailed(ErrorCode code, string message) => work.Fail(code, message);
    }
}
