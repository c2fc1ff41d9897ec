using ClusterLog.Broker.Controllers.Growth;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.Tests.Native;
using ClusterLog.Client;
using ClusterLog.Protocol;
using ClusterLog.Raft;
using ClusterLog.Replication.Foundation;
using ClusterLog.Replication.Foundation.Features;
using ClusterLog.Replication.Peers;
using ClusterLog.Replication.Shards;

namespace ClusterLog.Broker.Tests.Cluster;

/// <summary>Probes a real broker as a second one would.</summary>
public sealed class PartitionProbeTests(DefaultBroker broker) : IClassFixture<DefaultBroker>
{
    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(1)]
    public async Task Messages_RoundTrip_GiveNoFactsIfTruncated_AndNeverThrowIfDamaged(int seed)
    {
        var random = new Random(seed);
        var topic = await CreateAsync("filled", isFilled: true);
        for (var i = 0; i < 300; i++)
        {
            PartitionInfo[] asked = [.. topic.Partitions.OrderBy(_ => random.Next()).Take(random.Next(1, 5))];
            var facts = await NewProbe(Keep, Keep).AskLeadersAsync(asked, Cancel);
            Assert.Equal(asked.Select(static one => one.Partition).Order(), facts.Keys.Select(static id => id.Partition).Order());
            Assert.All(facts, static one => Assert.Equal(
                (0, one.Key.Partition, one.Key.Partition > 0), (one.Value.FirstOffset, (int)one.Value.EndOffset, one.Value.ResizeObstacle.Length > 0)));
            Assert.Empty(await NewProbe(Truncate, Keep).AskLeadersAsync(asked, Cancel));
            Assert.Empty(await NewProbe(Keep, Truncate).AskLeadersAsync(asked, Cancel));
            Assert.Empty((await NewProbe(Damage, Keep).AskLeadersAsync(asked, Cancel)).Keys.Except(facts.Keys));
            Assert.Empty((await NewProbe(Keep, Damage).AskLeadersAsync(asked, Cancel)).Keys.Except(facts.Keys));
        }

        byte[] Truncate(byte[] bytes) => bytes[..random.Next(bytes.Length)];

        byte[] Damage(byte[] bytes)
        {
            bytes[random.Next(Math.Min(bytes.Length, 20))] = (byte)random.Next(256);
            return bytes;
        }
    }

    [Theory]
    [InlineData(FeatureLevel.LeasedLimit, ErrorCode.FeatureLevelTooLow)]
    [InlineData(FeatureLevel.Safeguards, ErrorCode.LeaderNotAvailable)]
    public async Task Resize_OfACompactedTopicThatCannotBeChecked_IsRefused(int level, ErrorCode expected)
    {
        var topic = await CreateAsync($"level{level}", isFilled: false);
        var snapshot = broker.Cluster[1].Metadata.Snapshot with { FeatureLevel = level };

        var error = await Assert.ThrowsAsync<BrokerException>(
            () => ResizeRules.CheckAsync(
                new(topic.Name, 5, []), snapshot, NewProbe(Keep, static _ => [], level), mayMoveKeys: false, Cancel));

        Assert.Equal(expected, error.Code);
    }

    private static byte[] Keep(byte[] bytes) => bytes;

    /// <summary>A compacted topic. If it is filled, each partition has as many records as its number.</summary>
    private async Task<TopicInfo> CreateAsync(string name, bool isFilled)
    {
        await using var client = broker.Cluster.CreateClient();
        var config = new Dictionary<string, string> { ["cleanup"] = "compact" };
        await client.Admin.CreateTopicAsync(name, new CreateTopicOptions { Partitions = 4, Config = config }, Cancel);
        await using var producer = client.CreateProducer();
        foreach (var (i, partition) in Enumerable.Range(0, isFilled ? 4 : 0).SelectMany(static number => Enumerable.Repeat(number, number)).Index())
        {
            await producer.ProduceAsync(new ProducerRecord(name, new byte[1]) { Key = new byte[i + 1], Partition = partition }, Cancel);
        }

        // Waits until every partition serves.
        await client.Admin.ListOffsetsAsync(name, StartPosition.Latest, Cancel);
        return broker.Cluster[1].Metadata.Snapshot.Topics[name];
    }

    private PartitionProbe NewProbe(Func<byte[], byte[]> onRequest, Func<byte[], byte[]> onResponse, int level = FeatureLevel.Safeguards)
    {
        var link = new Link(broker.Cluster[1].Shards, onRequest, onResponse);
        return new PartitionProbe(brokerId: 2, broker.Cluster[1].Shards, link, link, level);
    }

    private sealed class Link(IShards shards, Func<byte[], byte[]> onRequest, Func<byte[], byte[]> onResponse) : IPeerRequests, ILeaderLookup
    {
        public (ReplicaId Leader, Term Term) LeaderOf(GroupId group) => (new ReplicaId(1), default);

        public async Task<ReadOnlyMemory<byte>> RequestAsync(
            ReplicaId to, ReadOnlyMemory<byte> request, TimeSpan timeout, CancellationToken cancellationToken)
        {
            var asked = PartitionProbe.Call.DecodeRequest(onRequest(request.ToArray()))
                ?? throw new PeerUnavailableException("Malformed.", outcomeUnknown: false);
            var response = await PartitionProbe.AnswerAsync(shards, asked);
            return onResponse(PartitionProbe.Call.EncodeResponse(response).ToArray());
        }
    }
}
