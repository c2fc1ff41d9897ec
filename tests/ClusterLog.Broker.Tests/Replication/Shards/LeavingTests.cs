using ClusterLog.Raft;

namespace ClusterLog.Broker.Tests.Replication.Shards;

/// <summary>
/// A broker goes on telling clients who leads a group when its own replica of it ends: the others go on, and nobody says
/// again who leads them.
/// </summary>
public sealed class LeavingTests
{
    private static readonly ReplicaId Self = new(1);
    private static readonly ReplicaId Other = new(2);

    [Theory]
    [InlineData(2, 2)]
    [InlineData(1, 0)]
    public async Task Leave_OfAReplica_ForgetsTheLeaderOnlyIfItWasThat(int leads, int knownAfterwards)
    {
        await using var driven = new HandDrivenShard();
        var replica = driven.Add(1, [Self, Other, new ReplicaId(3)])[0];
        var leaders = driven.Shard.Services.Leaders;
        leaders.Update(replica.Group, new Term(1), new ReplicaId(leads));
        replica.Leave();
        Assert.Equal((new ReplicaId(knownAfterwards), new Term(1)), leaders.LeaderOf(replica.Group));
    }

    [Fact]
    public async Task Remove_OfAGroup_ForgetsItsLeader()
    {
        await using var driven = new HandDrivenShard();
        var replica = driven.Add(1, [Self, Other, new ReplicaId(3)])[0];
        var leaders = driven.Shard.Services.Leaders;
        leaders.Update(replica.Group, new Term(1), Other);
        driven.Shard.Remove(replica);
        Assert.Equal((ReplicaId.None, Term.Zero), leaders.LeaderOf(replica.Group));
    }
}
