using System.Collections.Immutable;
using ClusterLog.Broker.Controllers.Surveys;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Replication.Peers;

namespace ClusterLog.Broker.Tests.Controllers.Surveys;

public sealed class RecoveryWarningTests
{
    [Theory]
    [InlineData(1, "the recovery left too few copies of 1 topic: add brokers")]
    [InlineData(3, null)]
    public void Of_ARecoveredCluster_WarnsUntilItHasEnoughBrokers(int brokers, string? expected)
    {
        var snapshot = new MetadataSnapshot
        {
            Recoveries = [new(1, [1], [])],
            Topics = MetadataSnapshot.Empty.Topics.Add("t", new("t", 3, [], new(1), 1)),
            Brokers = Enumerable.Range(1, brokers).ToImmutableSortedDictionary(
                static id => id, static id => new BrokerInfo(id, "host", 1, "host:2", "", "v", id)),
        };

        Assert.Equal(expected, RecoveryWarning.Of(snapshot).SingleOrDefault());
    }
}
