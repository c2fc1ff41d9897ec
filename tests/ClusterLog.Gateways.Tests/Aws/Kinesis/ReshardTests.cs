using System.Collections.Concurrent;
using Amazon.Kinesis;
using Amazon.Kinesis.Model;
using ClusterLog.Broker.Hosting.Http;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Gateways.Tests.Aws.Clusters;
using ClusterLog.Gateways.Tests.Clusters;
using ClusterLog.Protocol.Catalog;
using ClusterLog.Protocol.Security;
using ClusterLog.Replication.Foundation.Features;
using Microsoft.Extensions.DependencyInjection;
using static ClusterLog.Gateways.Tests.Aws.Clusters.AwsCluster;
using static ClusterLog.Gateways.Tests.Aws.Kinesis.TestStream;

namespace ClusterLog.Gateways.Tests.Aws.Kinesis;

public sealed class ReshardTests(AwsCluster cluster)
{
    private const string Second = "shardId-000000000001";
    private const string Third = "shardId-000000000002";

    [Fact]
    public async Task UpdateShardCount_ClosesTheParent_AndListsItsChildren()
    {
        var stream = await CreateAsync(cluster.Kinesis[0], "k-doubled");
        await stream.PutAsync("before");
        var iterator = await stream.IteratorAsync();

        var updated = await GrowAsync(stream, 2);
        var after = await stream.PutAsync("after");

        Assert.Equal((1, 2), (updated.CurrentShardCount, updated.TargetShardCount));
        Assert.Equal(2, (await stream.SummaryAsync()).OpenShardCount);
        var shards = await stream.ShardsAsync();
        var half = UInt128.One << 127;
        Assert.Equal(
            [
                (FirstShard, null, false, $"0 {UInt128.MaxValue}"),
                (Second, FirstShard, true, $"0 {half - 1}"),
                (Third, (string?)FirstShard, true, $"{half} {UInt128.MaxValue}"),
            ],
            shards.Select(one => (one.ShardId, (string?)one.ParentShardId, IsOpen(one), TextOf(one.HashKeyRange))));
        var last = await stream.GetAsync(iterator);
        Assert.Equal("before", TestStream.TextOf(Assert.Single(last.Records)));
        Assert.Null(last.NextShardIterator);
        Assert.Equal(
            shards[1..].Select(one => (one.ShardId, one.ParentShardId, TextOf(one.HashKeyRange))),
            last.ChildShards.Select(one => (one.ShardId, one.ParentShards.Single(), TextOf(one.HashKeyRange))));
        var at = await stream.IteratorAsync("AT_SEQUENCE_NUMBER", after.SequenceNumber, shard: after.ShardId);
        Assert.Equal("after", await stream.ReadAsync(at));

        foreach (var child in shards[1..])
        {
            var start = child.SequenceNumberRange.StartingSequenceNumber;
            var from = await stream.IteratorAsync("AT_SEQUENCE_NUMBER", start, shard: child.ShardId);
            Assert.Equal(child.ShardId == after.ShardId ? "after" : "", await stream.ReadAsync(from));
        }

        var end = shards[0].SequenceNumberRange.EndingSequenceNumber;
        Task<string>[] atEnd = [stream.IteratorAsync("LATEST"), stream.IteratorAsync("AFTER_SEQUENCE_NUMBER", end)];
        foreach (var ended in atEnd)
        {
            var page = await stream.GetAsync(await ended);
            Assert.Equal((0, 2, null), (page.Records.Count, page.ChildShards.Count, page.NextShardIterator));
        }
    }

    [Fact]
    public async Task ListShards_OfAGrownStream_FiltersByGeneration()
    {
        var stream = await CreateAsync(cluster.Kinesis[0], "k-filtered");
        await stream.PutAsync("before");
        await GrowAsync(stream, 2);
        var (past, future) = (DateTime.UtcNow.AddHours(-1), DateTime.UtcNow.AddHours(1));

        Assert.Equal([FirstShard], await ListAsync("AT_TRIM_HORIZON"));
        Assert.Equal([Second, Third], await ListAsync("AT_LATEST"));
        Assert.Equal([FirstShard], await ListAsync("AT_TIMESTAMP", past));
        Assert.Equal([Second, Third], await ListAsync("AT_TIMESTAMP", future));
        Assert.Equal([FirstShard, Second, Third], await ListAsync("FROM_TIMESTAMP", past));
        Assert.Equal([Second, Third], await ListAsync("FROM_TIMESTAMP", future));

        // One shard per page, so that the token must carry the filter.
        async Task<List<string>> ListAsync(string type, DateTime? time = null)
        {
            var filter = new ShardFilter { Type = type, Timestamp = time };
            var request = new ListShardsRequest { StreamName = stream.Name, ShardFilter = filter, MaxResults = 1 };
            List<string> ids = [];
            do
            {
                var page = await stream.Client.ListShardsAsync(request, Token);
                ids.AddRange(page.Shards.Select(one => one.ShardId));
                request = new() { NextToken = page.NextToken, MaxResults = 1 };
            }
            while (request.NextToken is not null);
            return ids;
        }
    }

    [Fact]
    public async Task SubscribeToShard_WhenItsShardCloses_EndsWithTheChildren()
    {
        var stream = await CreateAsync(cluster.Kinesis[0], "k-fan-closed");
        var consumer = await stream.RegisterAsync("c");
        await using var events = await stream.SubscribeAsync(consumer);
        await stream.PutAsync("before");
        await FanOutTests.NextAsync(events);

        await GrowAsync(stream, 2);
        var after = await stream.PutAsync("after");

        SubscribeToShardEvent last = null!;
        while (await events.MoveNextAsync())
        {
            last = events.Current;
            Assert.Empty(last.Records);
        }

        Assert.Null(last.ContinuationSequenceNumber);
        Assert.Equal([Second, Third], last.ChildShards.Select(one => one.ShardId));
        await using var child = await stream.SubscribeAsync(consumer, shard: after.ShardId);
        Assert.Equal("after", TestStream.TextOf(Assert.Single((await FanOutTests.NextAsync(child)).Records)));
    }

    [Fact]
    public async Task SubscribeToShard_WhileTheStreamIsUpdating_NeverContinuesAtTheStart()
    {
        var stream = await CreateAsync(cluster.Kinesis[0], "k-fan-updating");
        var consumer = await stream.RegisterAsync("c");
        var read = await stream.PutAsync("read");
        var growing = GrowAsync(stream, 2);
        await GatewayCluster.UntilAsync(async () => (await stream.SummaryAsync()).OpenShardCount == 2);

        await using var events = await stream.SubscribeAsync(consumer, "AFTER_SEQUENCE_NUMBER", read.SequenceNumber);

        Assert.True(await events.MoveNextAsync());
        Assert.Equal((0, null), (events.Current.Records.Count, events.Current.ContinuationSequenceNumber));
        await growing;
    }

    [Fact]
    public async Task Puts_ToAGrownStream_DoNotCountAsStaleWrites()
    {
        var stream = await CreateAsync(cluster.Kinesis[0], "k-not-stale");
        await GrowAsync(stream, 2);

        await stream.PutAsync(Enumerable.Range(0, 50).Select(key => Entry("x", $"{key}")));

        await cluster.Brokers.SyncAsync();
        foreach (var broker in cluster.Brokers.Services)
        {
            var services = broker.GetRequiredService<GatewayAccess>().Services;
            var age = services.StaleWrites.AgeOf(services.Metadata.Snapshot.Topics[stream.Name].Partitions[0].Group);
            Assert.Equal(age.Watched, age.Quiet);
        }
    }

    [Fact]
    [Trait("Category", "Sweep")]
    public async Task UpdateShardCount_WhileTheCatalogIsFull_IsRefusedUntilThereIsRoom()
    {
        await using var full = await GatewayCluster.StartAsync(1);
        await full.Brokers[0].WaitForFeatureLevelAsync(FeatureLevel.KeyedGrowth, Token);
        using var client = new AmazonKinesisClient("test", "test", Config<AmazonKinesisConfig>(full.AwsUrl(1)));
        var stream = await CreateAsync(client, "k-full-catalog");
        var filler = new CatalogEntry(new("filler", AclResourceType.Topic, stream.Name), Array.Empty<byte>());
        var used = full.Brokers[0].Metadata.Snapshot.Catalog.SizeBytes + CatalogSnapshot.SizeOf(filler);
        filler = filler with { Value = new byte[CatalogRules.BytesMax - used] };
        await full.CommitAsync(new AlterCatalogCommand(1, [CatalogChange.Put(filler)]));

        await Assert.ThrowsAsync<LimitExceededException>(() => GrowAsync(stream, 2));

        Assert.Equal(FirstShard, Assert.Single(await stream.ShardsAsync()).ShardId);
        await full.CommitAsync(new AlterCatalogCommand(2, [CatalogChange.Delete(filler.Key)]));
        await GrowAsync(stream, 2);
        Assert.Equal([null, FirstShard, FirstShard], (await stream.ShardsAsync()).Select(one => one.ParentShardId));
    }

    [Fact]
    [Trait("Category", "Sweep")]
    public async Task Put_ThatTimesOutDuringASlowSplit_IsStoredOnlyByItsRetry()
    {
        await using var slow = await GatewayCluster.StartAsync(
            1, static options => options.Topics.GrowthQuietTime = TimeSpan.FromSeconds(30));
        var config = Config<AmazonKinesisConfig>(slow.AwsUrl(1));
        config.MaxErrorRetry = 0;
        using var client = new AmazonKinesisClient("test", "test", config);
        var stream = await CreateAsync(client, "k-slow-split");
        await client.UpdateShardCountAsync(
            new() { StreamName = stream.Name, TargetShardCount = 2, ScalingType = "UNIFORM_SCALING" }, Token);

        var error = await Assert.ThrowsAsync<AmazonKinesisException>(() => PutAsync("failed"));
        var retry = await PutAsync("retried");

        Assert.Equal("ServiceUnavailable", error.ErrorCode);
        Assert.Equal(StreamStatus.ACTIVE, (await stream.SummaryAsync()).StreamStatus);
        Assert.Equal(Second, retry.Records[0].ShardId);
        Assert.Equal("", await stream.ReadAsync());
        Assert.Equal("retried", await stream.ReadAsync(await stream.IteratorAsync(shard: Second)));

        // The lowest hash key stays in the parent's partition, which would accept it at once.
        Task<PutRecordsResponse> PutAsync(string text)
        {
            var entry = Entry(text);
            entry.ExplicitHashKey = "0";
            return stream.PutAsync([entry]);
        }
    }

    [Fact]
    [Trait("Category", "Sweep")]
    public async Task Reader_ThatFollowsChildShardsUnderLoad_GetsEachRecordOnceInOrderWhereItWasPut()
    {
        var stream = await CreateAsync(cluster.Kinesis[0], "k-under-load", shards: 2);
        ConcurrentQueue<(string Key, string Place)> put = [], read = [];
        var (isGrown, isWritten) = (false, false);
        var reading = Task.WhenAll(ReadAsync(FirstShard, 1), ReadAsync(Second, 2));
        var writing = Task.WhenAll(Enumerable.Range(0, 12).Select(key => WriteAsync($"key-{key}")));

        await GatewayCluster.UntilAsync(() => Task.FromResult(put.Count > 50));
        await GrowAsync(stream, 4);
        await GrowAsync(stream, 12);
        isGrown = true;
        await writing;
        isWritten = true;
        await reading;

        Assert.Equal(put.OrderBy(one => one.Key), read.OrderBy(one => one.Key));

        async Task WriteAsync(string key)
        {
            for (var (number, left) = (0, 5); left > 0; number++, left -= isGrown ? 1 : 0)
            {
                var stored = await (stream with { Client = cluster.Kinesis[number % 3] }).PutAsync($"{number}", key);
                put.Enqueue((key, $"{number} {stored.ShardId} {stored.SequenceNumber}"));
            }
        }

        async Task ReadAsync(string shard, int broker)
        {
            var reader = stream with { Client = cluster.Kinesis[broker % 3] };
            var iterator = await reader.IteratorAsync(shard: shard);
            using var pace = new PeriodicTimer(TimeSpan.FromMilliseconds(30));
            while (await pace.WaitForNextTickAsync(Token))
            {
                var wasWritten = isWritten;
                var page = await reader.GetAsync(iterator);
                foreach (var one in page.Records)
                {
                    read.Enqueue((one.PartitionKey, $"{TestStream.TextOf(one)} {shard} {one.SequenceNumber}"));
                }

                iterator = page.NextShardIterator;
                if (iterator is null)
                {
                    await Task.WhenAll(page.ChildShards.Select(child => ReadAsync(child.ShardId, broker + 1)));
                }

                if (iterator is null || (wasWritten && page.MillisBehindLatest == 0))
                {
                    return;
                }
            }
        }
    }

    private static bool IsOpen(Shard shard) => shard.SequenceNumberRange.EndingSequenceNumber is null;

    private static string TextOf(HashKeyRange range) => $"{range.StartingHashKey} {range.EndingHashKey}";

    private static async Task<UpdateShardCountResponse> GrowAsync(TestStream stream, int shards)
    {
        var response = await stream.Client.UpdateShardCountAsync(
            new() { StreamName = stream.Name, TargetShardCount = shards, ScalingType = "UNIFORM_SCALING" }, Token);
        await GatewayCluster.UntilAsync(async () => (await stream.SummaryAsync()).StreamStatus == StreamStatus.ACTIVE);
        return response;
    }
}
