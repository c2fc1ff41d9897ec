using ClusterLog.Raft.Tests.Cluster;

namespace ClusterLog.Raft.Tests;

/// <summary>Under load, timeouts are longer and idle groups become quiet sooner. Failover is as fast as ever.</summary>
public sealed class LoadTests
{
    private readonly SimulatedCluster _cluster = new(3);

    public LoadTests()
    {
        _cluster.Elect(1);
        foreach (var replica in _cluster.Replicas)
        {
            replica.Core.IsUnderLoad = true;
        }
    }

    private int ElectionTicks => _cluster.Options.ElectionTicks;

    [Fact]
    public void Tick_IdleGroup_IsQuietAfterOneHeartbeatRound()
    {
        _cluster.TickAll(2);

        Assert.All(_cluster.Replicas, static replica => Assert.True(replica.Core.IsQuiet));
    }

    [Fact]
    public void Tick_LeaderIsSilent_KeepsItForLongerAndThenReplacesIt()
    {
        _cluster.Isolate(1);

        _cluster.TickAll(RaftCore.LoadTimeoutFactor * (ElectionTicks - 1));
        Assert.All(_cluster.Replicas, static replica => Assert.Equal(1, replica.Core.Leader.Value));

        _cluster.TickAll(RaftCore.LoadTimeoutFactor * 5 * ElectionTicks);
        Assert.NotEqual(RaftRole.Leader, _cluster.Core(1).Role);
        Assert.NotNull(_cluster.Leader);
    }

    [Fact]
    public void PeerDown_OfTheLeader_ElectsAnotherWithinThreeTicks()
    {
        _cluster.Crash(1);
        _cluster.Core(2).PeerDown(new ReplicaId(1));
        _cluster.Core(3).PeerDown(new ReplicaId(1));

        _cluster.Tick(2, ticks: 3);
        _cluster.Settle();

        Assert.Equal(RaftRole.Leader, _cluster.Core(2).Role);
    }

    [Fact]
    public void PeerDown_OfAMajority_EndsLeadershipAsEarlyAsEver()
    {
        _cluster.Crash(2, 3);
        _cluster.Core(1).PeerDown(new ReplicaId(2));
        _cluster.Core(1).PeerDown(new ReplicaId(3));

        _cluster.TickAll(2 * ElectionTicks);

        Assert.NotEqual(RaftRole.Leader, _cluster.Core(1).Role);
    }

    [Fact]
    public void Vote_SplitWhileTheThirdVoterIsDown_IsRepeatedWithinAFewTicks()
    {
        _cluster.Crash(1);
        int[] rivals = [2, 3];
        Array.ForEach(rivals, id => _cluster.Core(id).PeerDown(new ReplicaId(1)));
        var term = _cluster.Core(2).Term;
        Array.ForEach(rivals, id => _cluster.Core(id).Campaign());
        _cluster.Settle();
        Assert.All(rivals, id => Assert.Equal(term.Next, _cluster.Core(id).Term));
        Assert.Null(_cluster.Leader);

        _cluster.Tick(2, ticks: 3);
        _cluster.Settle();

        Assert.Equal(RaftRole.Leader, _cluster.Core(2).Role);
    }

    [Fact]
    public void Heartbeats_ToABrokerThatIsDown_AreLeftOutUntilItIsBack()
    {
        var absent = new ReplicaId(3);
        var heartbeats = 0;
        _cluster.Network.Loses = message =>
        {
            heartbeats += message is HeartbeatRequest && message.To == absent ? 1 : 0;
            return false;
        };
        _cluster.Crash(3);
        _cluster.Core(1).PeerDown(absent);
        var entry = _cluster.Propose(1);
        _cluster.TickAll(ElectionTicks);
        Assert.Equal(0, heartbeats);

        _cluster.Restart(3);
        _cluster.Core(1).PeerUp(absent);
        _cluster.TickAll(ElectionTicks);

        Assert.NotEqual(0, heartbeats);
        Assert.Equal(entry.Index, _cluster.Core(3).Commit);
    }
}
