using ClusterLog.Raft;
using ClusterLog.Raft.Membership;
using ClusterLog.Replication.Shards;

namespace ClusterLog.Broker.Tests.Cluster;

public sealed class ReplicaTextTests
{
    private static readonly ReplicaId One = new(1), Two = new(2), Successor = new(2, 75);

    [Fact]
    public void Leader_None_IsNotBrokerZero() =>
        Assert.Equal(("not known", "broker 2"), (ReplicaText.Leader(ReplicaId.None), ReplicaText.Leader(Successor)));

    [Fact]
    public void Change_ReplacementOnOneBroker_NamesBrokersAndSteps()
    {
        var replace = new ConfigurationChange(MemberChange.AddLearner(Successor), MemberChange.Remove(Two));
        var learning = new Configuration([One], [], [Successor], [], autoLeave: false);

        Assert.Equal("brokers 1, 2", ReplicaText.Brokers([One, Successor]));
        Assert.Equal(
            "add a learner on broker 2 and remove the old replica on broker 2",
            ReplicaText.Change(Configuration.Of(One, Two), replace));
        Assert.Equal("voters on broker 1; learners on broker 2", ReplicaText.Members(learning));
        Assert.Equal(
            "promote the learner on broker 2",
            ReplicaText.Change(learning, new ConfigurationChange(MemberChange.AddVoter(Successor))));
    }
}
