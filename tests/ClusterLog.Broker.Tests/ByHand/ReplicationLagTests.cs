using ClusterLog.Broker.Controllers.Surveys;
using ClusterLog.Broker.Foundation.Telemetry;
using ClusterLog.Protocol;
using ClusterLog.Raft;
using ClusterLog.Replication.Peers;
using ClusterLog.Replication.Shards;
using ClusterLog.Storage.Foundation;

namespace ClusterLog.Broker.Tests.ByHand;

/// <summary>What a leader tells of followers that are behind.</summary>
public sealed class ReplicationLagTests : IDisposable
{
    private readonly HandCluster _cluster = new();

    public void Dispose() => _cluster.Dispose();

    [Fact]
    public void Of_AFollowerIsAwayAndComesBack_CountsWhatItLacksUntilItHasIt()
    {
        var info = HandCluster.Info(1, 2, 3);
        foreach (var id in new[] { 1, 2, 3 })
        {
            _cluster.Start(id).Open(info);
        }

        var leader = _cluster.AwaitLeader(info.Group);
        _cluster.TickUntil(() => (leader = _cluster.AwaitLeader(info.Group)).Id == 1);
        _cluster.TickUntil(() => LagOf(leader.Shard) is { UnderReplicated: 0 });
        _cluster.Cut(3);
        for (var i = 0; i < 5; i++)
        {
            Assert.Equal(ErrorCode.None, _cluster.Produce(leader.Id, info, 7, i, $"v{i}").Code);
        }

        var lag = LagOf(leader.Shard);
        Assert.Equal(1, lag.UnderReplicated);
        Assert.Equal(5, lag.EntriesByBroker[3]);
        Assert.Equal(0, lag.EntriesByBroker[2]);
        Assert.Equal(new ReplicationLag(2, lag.EntriesByBroker).UnderReplicated, (lag + lag).UnderReplicated);
        Assert.Equal(0, LagOf(_cluster[2].Shard).UnderReplicated);

        _cluster.Heal(3);
        _cluster.TickUntil(() => LagOf(leader.Shard) is { UnderReplicated: 0 } now && now.EntriesByBroker[3] == 0);
    }

    [Theory]
    [InlineData(3, new[] { 2 }, new int[0], new[] { 2 })]
    [InlineData(3, new[] { 2, 3 }, new int[0], new int[0])]
    [InlineData(3, new int[0], new[] { 2 }, new int[0])]
    [InlineData(3, new[] { 2 }, new[] { 3 }, new int[0])]
    [InlineData(2, new[] { 2 }, new int[0], new int[0])]
    [InlineData(5, new[] { 2, 3 }, new int[0], new[] { 2, 3 })]
    public void Of_IdleFollowersWithFullDisks_AreOutOfSyncWhileAMajorityOfBrokersHasSpace(
        int replicas, int[] full, int[] fullInAnotherDirectory, int[] outOfSync)
    {
        int[] ids = [.. Enumerable.Range(1, replicas)];
        var info = HandCluster.Info(ids);
        foreach (var id in ids)
        {
            _cluster.Start(id).Open(info);
        }

        _cluster.TickUntil(() => _cluster.AwaitLeader(info.Group).Id == 1);
        var (shard, leader) = (_cluster[1].Shard, _cluster[1].Replica(info.Group));
        _cluster.TickUntil(() => FollowerLag.Of(leader).All(lag => lag.IsInSync));

        foreach (var id in full.Concat(fullInAnotherDirectory))
        {
            HashSet<GroupId> withSpace = full.Contains(id) ? [] : [info.Group];
            leader.Services.PeerDisks.Update(new(id), new DiskReport(DiskSpace.Full, withSpace), long.MaxValue);
        }

        Assert.Equal(outOfSync, new ReplicationSurvey(shard).OutOfSync.Select(entry => entry.Broker).Order());
        Assert.Equal(Math.Min(outOfSync.Length, 1), LagOf(shard).UnderReplicated);

        leader.Services.PeerDisks.Expire(long.MaxValue);
        Assert.Empty(new ReplicationSurvey(shard).OutOfSync);
    }

    [Theory]
    [InlineData(3, 1)]
    [InlineData(4, 0)]
    public void Of_ALearnerCatchesUp_IsMissingIfItReplacesALostReplicaButNotInAMove(int target, int underReplicated)
    {
        var info = HandCluster.Info(1, 2, 3);
        foreach (var id in new[] { 1, 2, 3 })
        {
            _cluster.Start(id).Open(info);
        }

        _cluster.TickUntil(() => _cluster.AwaitLeader(info.Group).Id == 1);
        var (shard, leader) = (_cluster[1].Shard, _cluster[1].Replica(info.Group));
        var learner = new ReplicaId(target, 9);
        leader.Assign([new(1), new(2), learner], new LogIndex(9));
        _cluster.TickUntil(() => leader.Configuration is { IsJoint: false } members && members.IsLearner(learner));

        var lag = FollowerLag.Of(leader).Single(one => one.Follower == learner);
        Assert.Equal((false, underReplicated == 1), (lag.IsInSync, lag.IsRefilling));
        Assert.Equal(underReplicated, LagOf(shard).UnderReplicated);
        Assert.Equal(underReplicated, new ReplicationSurvey(shard).OutOfSync.Count);

        _cluster.Start(target, "empty").Open(info, learner.Incarnation);
        _cluster.TickUntil(() => FollowerLag.Of(leader).All(one => one.IsInSync));
        Assert.Empty(new ReplicationSurvey(shard).OutOfSync);
    }

    private static ReplicationLag LagOf(Shard shard) => new ReplicationSurvey(shard).Lag;
}
