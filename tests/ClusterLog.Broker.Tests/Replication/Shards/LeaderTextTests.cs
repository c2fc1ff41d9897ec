using ClusterLog.Raft;
using ClusterLog.Replication.Shards;

namespace ClusterLog.Broker.Tests.Replication.Shards;

public sealed class LeaderTextTests
{
    [Fact]
    public void Describe_NoLeader_NamesNoBroker() =>
        Assert.Equal("pay/0 has no leader.", LeaderText.Describe("pay/0", ReplicaId.None, new Term(1)));

    [Fact]
    public void Describe_RebuiltReplica_NamesOnlyItsBroker() => Assert.Equal(
        "The leader of pay/0 is broker 2 (term 3).", LeaderText.Describe("pay/0", new ReplicaId(2, 75), new Term(3)));
}
