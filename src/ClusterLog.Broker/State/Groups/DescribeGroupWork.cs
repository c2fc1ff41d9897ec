using ClusterLog.Broker.Replication.Shards;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Protocol;

namespace ClusterLog.Broker.State.Groups;

/// <summary>
/// Reads a group so that it holds everything that was committed before the question, also where this leader has been replaced and
/// does not know it yet.
/// </summary>
internal sealed class DescribeGroupWork(PartitionInfo coordinator, string group) : GroupWork<GroupDetails>(coordinator)
{
    /// <summary>Whether offsets carry topic ids.</summary>
    public bool WantsIds { get; init; }

    public override void ServeBy(GroupCoordinator machine) =>
        machine.Replica.RequestRead(new ConfirmedRead(this) { DeadlineMilliseconds = DeadlineMilliseconds });

    protected override GroupDetails ToAnswer(GroupResult result) =>
        throw new InvalidOperationException("A description is read and not proposed.");

    private void Read()
    {
        if (Machine!.Find(group) is { } found)
        {
            Complete(GroupDescription.Of(found, WantsIds ? Machine.Metadata : null));
        }
        else
        {
            var unknown = GroupTable.Unknown(group);
            Fail(unknown.Error, unknown.Message);
        }
    }

    private sealed class ConfirmedRead(DescribeGroupWork work) : PendingRead
    {
        protected override void OnCompleted() => work.Read();

        protected override void OnFailed(ErrorCode code, string message) => work.Fail(code, message);
    }
}
