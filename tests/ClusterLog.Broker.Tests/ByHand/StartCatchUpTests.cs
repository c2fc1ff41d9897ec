using ClusterLog.Broker.Controllers.Surveys;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Protocol;
using ClusterLog.Raft;

namespace ClusterLog.Broker.Tests.ByHand;

/// <summary>What a broker waits for after its start before it is ready.</summary>
public sealed class StartCatchUpTests : IDisposable
{
    private readonly HandCluster _cluster = new();
    private readonly HandContext _context = new();
    private readonly PartitionInfo _info = HandCluster.Info(1, 2, 3);

    public void Dispose() => _cluster.Dispose();

    [Fact]
    public void Run_AReplicaHasMissedEntries_IsDoneOnceItHasAppliedWhatWasCommittedWhenItAsked()
    {
        var leader = StartThree();
        var follower = leader % 3 + 1;
        _cluster.Cut(follower);
        Produce(leader, 0, 20);
        _cluster.Restart(follower).Open(_info);
        var (catchUp, running) = Begin(follower);

        Tick(50);
        Assert.Equal((1, false), (catchUp.Behind, catchUp.IsDone));

        var committed = _cluster[leader].Replica(_info.Group).Commit;
        _cluster.Heal(follower);
        TickUntil(() => catchUp.IsDone, () => Assert.True(
            !catchUp.IsDone || _cluster[follower].Replica(_info.Group).Applied >= committed));
        Assert.True(_cluster[follower].Replica(_info.Group).Applied >= committed);
        Assert.Equal(0, catchUp.Behind);
        Assert.True(running.IsCompletedSuccessfully);
    }

    [Fact]
    public void Run_NothingWasMissed_AsksTheLeaderAndIsDone()
    {
        var leader = StartThree();
        Produce(leader, 0, 3);
        var (ofLeader, _) = Begin(leader);
        var (ofFollower, _) = Begin(leader % 3 + 1);
        TickUntil(() => ofLeader.IsDone && ofFollower.IsDone);
        Assert.Equal((0, 0), (ofLeader.Behind, ofFollower.Behind));
    }

    [Fact]
    public void Run_AGroupHasNoLeader_IsDoneWhenTheTimeIsOver()
    {
        _cluster.Start(1).Open(_info);
        var (catchUp, running) = Begin(1);
        var began = _cluster.Time.GetTimestamp();
        TickUntil(() => catchUp.Behind == 1);
        while (_cluster.Time.GetElapsedTime(began) < StartCatchUp.TimeMax - TimeSpan.FromSeconds(1))
        {
            Tick();
            Assert.Equal((1, false), (catchUp.Behind, catchUp.IsDone));
        }

        TickUntil(() => catchUp.IsDone, ticksMax: 20);
        Assert.Equal(0, catchUp.Behind);
        Assert.True(running.IsCompletedSuccessfully);
    }

    [Fact]
    public void Run_AReplicaStopsMeanwhile_IsNotWaitedFor()
    {
        _cluster.Start(1).Open(_info);
        var (catchUp, _) = Begin(1);
        TickUntil(() => catchUp.Behind == 1);
        _cluster[1].Replica(_info.Group).Stop("its disk has failed");
        TickUntil(() => catchUp.IsDone, ticksMax: 20);
    }

    [Fact]
    public void Run_AReplicaComesAfterTheStart_IsNotWaitedFor()
    {
        var leader = StartThree();
        var follower = leader % 3 + 1;
        _cluster.Cut(follower);
        var (catchUp, _) = Begin(follower);

        // By then it has asked for what runs.
        Tick(5);
        Assert.Equal((1, false), (catchUp.Behind, catchUp.IsDone));
        var later = _info with { Group = new GroupId(2), Partition = 1 };
        _cluster[follower].Open(later);
        _cluster.Heal(follower);
        TickUntil(() => catchUp.IsDone);
        Assert.True(_cluster[follower].Replica(later.Group).Leader.IsNone);
    }

    [Fact]
    public void Run_TheBrokerStops_Ends()
    {
        _cluster.Start(1).Open(_info);
        using var stopping = new CancellationTokenSource();
        var catchUp = NewCatchUp(1);
        var running = _context.Begin(() => catchUp.RunAsync(stopping.Token));
        TickUntil(() => catchUp.Behind == 1);
        stopping.Cancel();
        TickUntil(() => running.IsCompleted, ticksMax: 20);
        Assert.True(running.IsCanceled);
        Assert.False(catchUp.IsDone);
    }

    private (StartCatchUp CatchUp, Task Running) Begin(int broker)
    {
        var catchUp = NewCatchUp(broker);
        return (catchUp, _context.Begin(() => catchUp.RunAsync(CancellationToken.None)));
    }

    private StartCatchUp NewCatchUp(int broker)
    {
        // What runs is looked at when it asks, which is once the metadata's replica has caught up: here there is none.
        return new StartCatchUp(
            _cluster[broker],
            () => Task.FromResult<IReadOnlyList<GroupId>>(StartCatchUp.RunningOf(_cluster[broker].Shard)),
            _cluster.Time);
    }

    private void Tick(int ticks = 1)
    {
        for (; ticks > 0; ticks--)
        {
            _cluster.Tick();
            while (_context.Run())
            {
                _cluster.Settle();
            }
        }
    }

    private void TickUntil(Func<bool> condition, Action? always = null, int ticksMax = 300)
    {
        for (var ticks = 0; !condition(); ticks++)
        {
            Assert.True(ticks < ticksMax, "what was waited for does not happen");
            Tick();
            always?.Invoke();
        }
    }

    private int StartThree()
    {
        foreach (var id in new[] { 1, 2, 3 })
        {
            _cluster.Start(id).Open(_info);
        }

        return _cluster.AwaitLeader(_info.Group).Id;
    }

    private void Produce(int leader, int first, int count)
    {
        for (var sequence = first; sequence < first + count; sequence++)
        {
            Assert.Equal(ErrorCode.None, _cluster.Produce(leader, _info, 7, sequence, $"v{sequence}").Code);
        }
    }
}
