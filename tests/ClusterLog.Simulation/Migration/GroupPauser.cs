using ClusterLog.Broker.State.Groups;
using ClusterLog.Broker.State.Groups.Kafka;
using ClusterLog.Protocol;
using ClusterLog.Simulation.Invariants;
using ClusterLog.Simulation.Transactions;
using static ClusterLog.Simulation.Migration.MigrationWorkload;

namespace ClusterLog.Simulation.Migration;

/// <summary>
/// An operator who keeps pausing the group, resetting it and resuming it while faults last. Checks
/// <see cref="Invariant.PausedGroupsOwnNothing"/> by what the consumers believe.
/// </summary>
internal sealed class GroupPauser(MigrationWorkload workload) : CoordinatorCaller(workload)
{
    private bool _wantsPause;
    private bool _isReleased;

    public async void Run()
    {
        while (Workload.Calls.Misbehaves(1_000))
        {
            await Workload.Calls.PauseAsync(4_000);
            await SetAsync(isPaused: true);
            while (!_isReleased && Workload.Calls.Misbehaves(1_000))
            {
                _isReleased = await TryResetAsync();
                Check();
                await Workload.Calls.PauseAsync(100);
            }

            await Workload.Calls.PauseAsync(3_000);
            _isReleased = false;
            await SetAsync(isPaused: false);
        }
    }

    /// <summary>Called whenever a consumer has started on a partition.</summary>
    public void Check()
    {
        var owner = _isReleased ? Workload.Members.FirstOrDefault(static one => one.Owned.Count > 0) : null;
        TransactionHistory.Require(owner is null, Invariant.PausedGroupsOwnNothing, $"{owner} is in a paused group");
    }

    // A request that arrives late carries the current wish, so it cannot undo a later one.
    private async Task SetAsync(bool isPaused)
    {
        _wantsPause = isPaused;
        while (await ChangeAsync(machine => new PauseCommand(Group, _wantsPause, machine.UnixNow, machine.Limits, []))
            is not (ErrorCode.None, _))
        {
            await Workload.Calls.PauseAsync(300);
        }
    }

    // It commits no offset, because the consumers' checks rely on the stored ones.
    private async Task<bool> TryResetAsync() =>
        await ChangeAsync(static machine =>
            new KafkaCommitCommand(Group, new("", "", Generation: -1), machine.UnixNow, machine.Limits, []))
            is (ErrorCode.None, _);
}
