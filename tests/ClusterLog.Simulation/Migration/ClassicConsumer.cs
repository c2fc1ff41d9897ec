using ClusterLog.Broker.State.Groups;
using ClusterLog.Broker.State.Groups.Kafka;
using ClusterLog.Protocol;
using static ClusterLog.Simulation.Migration.MigrationWorkload;

namespace ClusterLog.Simulation.Migration;

/// <summary>A consumer of the classic protocol. An eager one gives up its partitions before it joins.</summary>
internal sealed class ClassicConsumer(MigrationWorkload workload, string id, string instance, bool isEager)
    : SimulatedConsumer(workload, id, instance)
{
    private ClassicView? _joined;
    private bool _mustJoin = true;
    private bool _isJoinLost;

    protected override async Task StepAsync()
    {
        if (_joined is null)
        {
            await CommitAsync(mayBeStale: _isJoinLost);
            await (_mustJoin ? JoinAsync() : HeartbeatAsync());
        }

        if (_joined is not null)
        {
            await SyncAsync(_joined);
        }
    }

    // The consumer protocol's [topic, [partition]], for one topic with a one-letter name.
    private static byte[] Encode(int[] partitions) =>
    [
        0, 0, 0, 1, 0, 1, (byte)Topic[0], 0, 0, 0, (byte)partitions.Length,
        .. partitions.SelectMany(static partition => new byte[] { 0, 0, 0, (byte)partition }),
    ];

    // Cooperative: a partition goes to its new owner only when no other member owns it.
    private static IEnumerable<(string, ClassicAssignment)> Assign(IReadOnlyList<MemberInfo> members) =>
        members.Select((member, position) =>
        {
            var taken = members.Where(other => other != member)
                .SelectMany(static other => ClassicMetadata.Of((ClassicMember)other.Kafka!)!.Partitions)
                .Select(static one => one.Partition);
            var share = Enumerable.Range(0, PartitionCount).Where(i => i % members.Count == position).Except(taken);
            return (member.Id, new ClassicAssignment([0, 0, .. Encode([.. share]), 0, 0, 0, 0], []));
        });

    private async Task JoinAsync()
    {
        if (isEager)
        {
            Owned.Clear();
        }

        byte[] subscription = [0, 1, 0, 0, 0, 1, 0, 1, (byte)Topic[0], 0, 0, 0, 0, .. Encode([.. Owned.Keys])];
        var protocol = new ClassicProtocol("cooperative-sticky", subscription);
        var info = Describe(new ClassicMember(RebalanceMs, ClassicGroup.ConsumerType, [protocol]));
        var isNew = Epoch == 0;
        var (_, view) = await AskAsync<Task<ClassicView>>(
            (work, machine) => machine.Classic.Join(work, Group, info, isNew));
        _joined = view is null ? null : await view;
        (Epoch, _isJoinLost) = (_joined?.Generation ?? Epoch, _joined is null);
    }

    private async Task SyncAsync(ClassicView joined)
    {
        var claim = Claim;
        var (error, answer) = await AskAsync<Task<ClassicView>>(
            (work, machine) => machine.Classic.Sync(work, Group, claim, [.. Assign(joined.Members)]));
        IsFenced |= error is GroupError.IllegalGeneration;
        _joined = error is ErrorCode.None or GroupError.RebalanceInProgress ? null : joined;
        if (answer is not null && await answer is { } view)
        {
            var assigned = view.Granted?.SelectMany(static topic => topic.Partitions)
                ?? ClassicMetadata.ReadAssignment(view.Assignment)!.Partitions.Select(static one => one.Partition);
            _mustJoin = await AssignAsync([.. assigned]);
        }
    }

    private async Task HeartbeatAsync()
    {
        var claim = Claim;
        var (_, result) = await AskAsync<GroupResult>(
            (work, machine) => work.Complete(machine.Classic.Heartbeat(Group, claim)));
        _mustJoin = result?.Reason == GroupError.RebalanceInProgress;
        IsFenced |= !_mustJoin && result is { Error: not ErrorCode.None };
    }
}
