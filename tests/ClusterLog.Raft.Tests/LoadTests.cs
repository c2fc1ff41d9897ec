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
}
