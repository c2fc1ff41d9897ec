using ClusterLog.Raft.Tests.Cluster;

namespace ClusterLog.Raft.Tests;

public sealed class SuspicionTests
{
    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public void SuspectLeader_QuietLeaderIsAlive_CausesNoElection(int suspecting)
    {
        var cluster = new SimulatedCluster(3);
        cluster.Elect(1);
        cluster.TickAll(30);
        Assert.True(cluster.Core(1).IsQuiet);

        foreach (var follower in Enumerable.Range(2, suspecting))
        {
            cluster.Core(follower).SuspectLeader();
        }

        cluster.Settle();
        cluster.Tick(1);
        cluster.Settle();
        cluster.TickAll(30);

        Assert.All(cluster.Replicas, replica =>
            Assert.Equal((new ReplicaId(1), new Term(1), true), (replica.Core.Leader, replica.Core.Term, replica.Core.IsQuiet)));
    }

    [Fact]
    public void SuspectLeader_LongerLogSuspectsFirst_WinsOnceTheOtherSuspectsToo()
    {
        var cluster = new SimulatedCluster(3);
        cluster.Elect(1);
        cluster.Core(2).SetPriority(new ReplicaId(1), 1);
        cluster.Network.Cut(1, 3);
        cluster.Propose(1);
        cluster.Settle();
        cluster.Crash(1);

        cluster.Core(2).SuspectLeader();
        cluster.TickAll(3);
        Assert.Equal((RaftRole.PreCandidate, new Term(1)), (cluster.Core(2).Role, cluster.Core(2).Term));

        cluster.Core(3).SuspectLeader();
        cluster.TickAll(3);
        Assert.Equal(RaftRole.Leader, cluster.Core(2).Role);
    }
}
