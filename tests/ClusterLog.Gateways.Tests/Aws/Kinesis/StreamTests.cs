using System.Reflection;
using System.Security.Cryptography;
using System.Text;
using Amazon.Kinesis;
using Amazon.Kinesis.Model;
using ClusterLog.Aws.Kinesis;
using ClusterLog.Gateways.Tests.Aws.Clusters;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Routing;
using Microsoft.Extensions.DependencyInjection;
using static ClusterLog.Gateways.Tests.Aws.Clusters.AwsCluster;

namespace ClusterLog.Gateways.Tests.Aws.Kinesis;

public sealed class StreamTests(AwsCluster cluster)
{
    private const string Invalid = "InvalidArgumentException";

    private AmazonKinesisClient Kinesis => cluster.Kinesis[0];

    [Fact]
    public void Routes_HaveEveryActionAndParameterOfTheSdk()
    {
        var routes = cluster.Brokers.Services[0].GetRequiredService<KinesisActions>().Routes;
        var requests = typeof(AmazonKinesisRequest).Assembly.GetTypes()
            .Where(static type => type.IsSubclassOf(typeof(AmazonKinesisRequest)))
            .ToDictionary(static type => type.Name[..^"Request".Length]);

        Assert.Contains("PutRecord", requests);
        Assert.All(requests.ExceptBy(KinesisActions.Refused, static one => one.Key), one => Assert.Empty(one.Value
            .GetProperties(BindingFlags.Public | BindingFlags.Instance | BindingFlags.DeclaredOnly)
            .Select(static property => property.Name)
            .Except(routes[one.Key].Fields)));
    }

    [Fact]
    public async Task CreateStream_OnDemand_IsATopicOnEveryBroker_UntilItIsDeleted()
    {
        var stream = new TestStream(cluster.Kinesis[1], "k-demand");
        var request = new CreateStreamRequest { StreamName = stream.Name, Tags = new() { ["team"] = "a" } };
        await Kinesis.CreateStreamAsync(request, Token);
        var consumer = await stream.RegisterAsync("billing");

        var summary = await stream.SummaryAsync();
        Assert.Equal(
            (StreamMode.ON_DEMAND, 4, 24, 1),
            (summary.StreamModeDetails.StreamMode, summary.OpenShardCount, summary.RetentionPeriodHours,
                summary.ConsumerCount));
        Assert.StartsWith(stream.Arn + "/consumer/billing:", consumer, StringComparison.Ordinal);
        Assert.Equal(4, (await cluster.Native.Admin.DescribeTopicAsync(stream.Name, Token)).Partitions.Count);
        await cluster.Brokers.SyncAsync();
        var stored = (await cluster.Native.Admin.Catalog.ListAsync(KinesisDefinition.StreamKind, Token))
            .Select(KinesisDefinition.Of).Single(one => one!.Stream == stream.Name)!;
        Assert.Equal("a", stored.Tags["team"]);
        Assert.Equal("ResourceInUseException", await CodeAsync(Kinesis.CreateStreamAsync(request, Token)));
        var delete = new DeleteStreamRequest { StreamARN = stream.Arn };
        Assert.Equal("ResourceInUseException", await CodeAsync(Kinesis.DeleteStreamAsync(delete, Token)));

        delete.EnforceConsumerDeletion = true;
        await Kinesis.DeleteStreamAsync(delete, Token);

        await Assert.ThrowsAsync<ResourceNotFoundException>(stream.SummaryAsync);
    }

    [Fact]
    public async Task ListShards_PagesWithoutTheName_AndFilters()
    {
        var stream = await TestStream.CreateAsync(Kinesis, "k-shards", 3);

        var first = await Kinesis.ListShardsAsync(new() { StreamName = stream.Name, MaxResults = 2 }, Token);
        var rest = await cluster.Kinesis[2].ListShardsAsync(new() { NextToken = first.NextToken }, Token);
        var filter = new ShardFilter { Type = "AFTER_SHARD_ID", ShardId = TestStream.FirstShard };
        var after = await Kinesis.ListShardsAsync(new() { StreamARN = stream.Arn, ShardFilter = filter }, Token);

        Assert.Equal(2, first.Shards.Count);
        Assert.Equal($"{UInt128.MaxValue}", Assert.Single(rest.Shards).HashKeyRange.EndingHashKey);
        Assert.Null(rest.NextToken);
        Assert.Equal(["shardId-000000000001", "shardId-000000000002"], after.Shards.Select(static one => one.ShardId));
        var split = await Assert.ThrowsAsync<ValidationException>(() => Kinesis.UpdateShardCountAsync(
            new() { StreamName = stream.Name, TargetShardCount = 4, ScalingType = "UNIFORM_SCALING" }, Token));
        Assert.Contains("a multiple of 3", split.Message, StringComparison.Ordinal);
        var same = await Kinesis.UpdateShardCountAsync(
            new() { StreamName = stream.Name, TargetShardCount = 3, ScalingType = "UNIFORM_SCALING" }, Token);
        Assert.Equal((3, 3, stream.Arn), (same.CurrentShardCount, same.TargetShardCount, same.StreamARN));
    }

    [Fact]
    public async Task DeleteStream_OfAQueue_IsRefusedEvenIfEnforced()
    {
        var queue = (await cluster.Sqs[1].CreateQueueAsync("k-queue", Token)).QueueUrl;
        await cluster.Sqs[1].SendMessageAsync(queue, "kept", Token);
        var (stream, delete) = (new TestStream(Kinesis, "k-queue"), new DeleteStreamRequest { StreamName = "k-queue" });

        await Assert.ThrowsAsync<ResourceInUseException>(() => Kinesis.DeleteStreamAsync(delete, Token));
        Assert.Equal("kept", await stream.ReadAsync());

        delete.EnforceConsumerDeletion = true;
        await Assert.ThrowsAsync<ResourceInUseException>(() => Kinesis.DeleteStreamAsync(delete, Token));
        Assert.Equal("kept", await stream.ReadAsync());
    }

    [Fact]
    public async Task DeleteStream_OfATaggedRouteTopic_IsRefused()
    {
        const string Name = "sns.k.fifo._published-c1a7f04e";
        var sns = cluster.Sns[1];
        var topic = await sns.CreateTopicAsync(
            request: new() { Name = "k.fifo", Attributes = new() { ["FifoTopic"] = "true" } }, Token);
        await sns.PublishAsync(new(topic.TopicArn, "x") { MessageGroupId = "g", MessageDeduplicationId = "d" }, Token);
        await Kinesis.AddTagsToStreamAsync(new() { StreamName = Name, Tags = new() { ["a"] = "b" } }, Token);

        await Assert.ThrowsAsync<ResourceInUseException>(
            () => Kinesis.DeleteStreamAsync(new() { StreamName = Name }, Token));
    }

    [Fact]
    public async Task GetRecords_KeyOfAnotherProtocolIsTooLong_HasItsHash()
    {
        var stream = await TestStream.CreateAsync(Kinesis, "k-long-keys");
        var longest = new string('é', 256);
        byte[][] keys = [Encoding.UTF8.GetBytes(longest), Encoding.UTF8.GetBytes(longest + "a"), new byte[193]];
        keys[2][0] = 0xff;
        await using var producer = cluster.Native.CreateProducer();
        foreach (var key in keys)
        {
            await producer.ProduceAsync(new(stream.Name, "v"u8.ToArray()) { Key = key }, Token);
        }

        var records = (await stream.GetAsync(await stream.IteratorAsync())).Records;

        var hashes = keys[1..].Select(static key => Convert.ToHexStringLower(SHA256.HashData(key)));
        Assert.Equal([longest, .. hashes], records.Select(static record => record.PartitionKey));
    }

    [Fact]
    public async Task Settings_AreHonouredStoredOrRefused()
    {
        var stream = await TestStream.CreateAsync(Kinesis, "k-settings");
        var arn = stream.Arn;

        await Kinesis.IncreaseStreamRetentionPeriodAsync(stream.Name, 48, Token);
        await Kinesis.UpdateStreamModeAsync(
            new() { StreamARN = arn, StreamModeDetails = new() { StreamMode = "ON_DEMAND" } }, Token);
        await Kinesis.EnableEnhancedMonitoringAsync(new() { StreamARN = arn, ShardLevelMetrics = ["ALL"] }, Token);
        await Kinesis.AddTagsToStreamAsync(new() { StreamARN = arn, Tags = new() { ["a"] = "1", ["b"] = "2" } }, Token);
        await Kinesis.UntagResourceAsync(new() { ResourceARN = arn, TagKeys = ["a"] }, Token);

        var summary = await (stream with { Client = cluster.Kinesis[1] }).SummaryAsync();
        Assert.Equal((48, StreamMode.ON_DEMAND), (summary.RetentionPeriodHours, summary.StreamModeDetails.StreamMode));
        Assert.Equal(7, summary.EnhancedMonitoring[0].ShardLevelMetrics.Count);
        var tags = await Kinesis.ListTagsForResourceAsync(new() { ResourceARN = arn }, Token);
        Assert.Equal("b", Assert.Single(tags.Tags).Key);
        await cluster.Brokers.SyncAsync();
        var topic = await cluster.Native.Admin.DescribeTopicAsync(stream.Name, Token);
        Assert.Contains(KeyValuePair.Create(TopicSetting.RetentionTime, "2d"), topic.Config);
        Assert.Equal(Invalid, await CodeAsync(Kinesis.DecreaseStreamRetentionPeriodAsync(stream.Name, 49, Token)));
        Assert.Equal(Invalid, await CodeAsync(
            Kinesis.StartStreamEncryptionAsync(new() { StreamARN = arn, EncryptionType = "KMS", KeyId = "k" }, Token)));
    }

    [Fact]
    public async Task ResourcePolicy_EnforcesTls_AndRefusesOtherDenials()
    {
        const string Tls = """{"Statement":{"Effect":"Deny","Condition":{"Bool":{"aws:SecureTransport":"false"}}}}""";
        var stream = await TestStream.CreateAsync(Kinesis, "k-policy");

        Assert.Equal(Invalid, await CodeAsync(PutAsync("""{"Statement":{"Effect":"Deny"}}""")));
        await PutAsync(Tls);
        await Assert.ThrowsAsync<AccessDeniedException>(() => stream.PutAsync("x"));
        Assert.Equal(Tls, (await Kinesis.GetResourcePolicyAsync(new() { ResourceARN = stream.Arn }, Token)).Policy);
        await Kinesis.DeleteResourcePolicyAsync(new() { ResourceARN = stream.Arn }, Token);
        await stream.PutAsync("x");

        Task PutAsync(string policy) =>
            Kinesis.PutResourcePolicyAsync(new() { ResourceARN = stream.Arn, Policy = policy }, Token);
    }

    [Fact]
    public async Task AddingPartitions_NeedsForce_AndMovesNoKey()
    {
        var (stream, admin) = (await TestStream.CreateAsync(Kinesis, "k-grown"), cluster.Native.Admin);
        var iterator = await stream.IteratorAsync();
        await cluster.Brokers.SyncAsync();

        var refusal = await Assert.ThrowsAsync<Client.ClusterLogException>(
            () => admin.ResizeTopicAsync(stream.Name, 2, cancellationToken: Token));
        await admin.ForceResizeTopicAsync(stream.Name, 2, cancellationToken: Token);
        var shards = await stream.ShardsAsync();
        await stream.PutAsync(Enumerable.Range(0, 20).Select(static i => TestStream.Entry("x", $"{i}")));
        await using var producer = cluster.Native.CreateProducer();
        await producer.ProduceAsync(new(stream.Name, "native"u8.ToArray()) { Partition = 1 }, Token);

        Assert.Contains("Kinesis", refusal.Message, StringComparison.Ordinal);
        Assert.Equal(20, (await stream.GetAsync(iterator)).Records.Count);
        Assert.Equal("native", await stream.ReadAsync(await stream.IteratorAsync(shard: shards[1].ShardId)));
    }
}
