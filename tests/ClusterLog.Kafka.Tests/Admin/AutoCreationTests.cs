using ClusterLog.Broker.Hosting.Options;
using ClusterLog.Client;
using ClusterLog.Kafka.Admin;
using ClusterLog.Kafka.Wire;

namespace ClusterLog.Kafka.Tests.Admin;

public sealed class AutoCreationTests
{
    [Fact]
    public async Task Metadata_ForATopicBeyondTheReplicaLimit_LogsTheReasonOnce()
    {
        await using var cluster = new OneReplica();
        await cluster.InitializeAsync();
        await cluster.Native.Admin.CreateTopicAsync("first", cancellationToken: Cancelled);
        using var client = cluster.Connect();
        var request = new MetadataRequest([new(Guid.Empty, "second")], true, false, false);

        Assert.Equal(KafkaError.PolicyViolation, (await client.AskAsync<MetadataResponse>(request)).Topics[0].Error);
        Assert.Equal(KafkaError.PolicyViolation, (await client.AskAsync<MetadataResponse>(request)).Topics[0].Error);

        var warning = Assert.Single(cluster.Warnings, text => text.Contains("'second'", StringComparison.Ordinal));
        Assert.Contains("Topics.ReplicasPerBrokerMax", warning, StringComparison.Ordinal);
    }

    private sealed class OneReplica : KafkaCluster
    {
        public OneReplica() => Size = 1;

        internal override void Configure(BrokerOptions broker, ClusterLogClientOptions client) =>
            broker.Topics.ReplicasPerBrokerMax = 1;
    }
}
