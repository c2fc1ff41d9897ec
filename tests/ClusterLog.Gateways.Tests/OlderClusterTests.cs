using System.Text.Json;
using ClusterLog.Client;
using ClusterLog.Gateways.Tests.Clusters;
using ClusterLog.Gateways.Tests.Redis;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Security;
using ClusterLog.Replication.Foundation.Features;
using Google.Cloud.PubSub.V1;
using Grpc.Core;
using Grpc.Net.Client;
using Settings = System.Collections.Generic.Dictionary<string, string>;

namespace ClusterLog.Gateways.Tests;

/// <summary>A cluster whose broker does not support feature level 30.</summary>
[Trait("Category", "Sweep")]
public sealed class OlderClusterTests
{
    private const string Explanation = "feature level is 29, and .+ needs 30: broker 1 runs version";

    private static CancellationToken Token => GatewayCluster.Cancellation;

    [Fact]
    public async Task OperationsAndGateways_BelowTheirLevel_NameTheBrokerToUpgrade()
    {
        await using var cluster = await GatewayCluster.StartAsync(
            1, static options => options.FeatureLevelMax = FeatureLevel.Streams - 1);
        var client = cluster.Client;
        await client.Admin.CreateTopicAsync("t", 1, cancellationToken: Token);
        await client.Admin.CreateSubscriptionAsync("q", "t", null, Token);
        await using var producer = client.CreateProducer();
        await producer.ProduceAsync(new ProducerRecord("t", "x"u8.ToArray()), Token);

        await Assert.AllAsync(NativeCalls(client), static async one =>
        {
            var error = await Assert.ThrowsAsync<ClusterLogException>(one.Call);
            Assert.Matches($"^{ErrorCode.FeatureLevelTooLow} .*{Explanation}", $"{error.Code} {error.Message}");
        });
        var cancel = client.Admin.Delays.CancelAsync(DelayedRecord.At(new("t", 0), new(0)), Token);
        Assert.Equal(ErrorCode.FeatureLevelTooLow, (await Assert.ThrowsAsync<ClusterLogException>(() => cancel)).Code);
        await Assert.AllAsync<Func<GatewayCluster, Task>>(
            [CheckRedisAsync, CheckPubSubAsync, CheckKinesisAsync], check => check(cluster));

        var metadata = cluster.Brokers[0].Metadata.Snapshot;
        Assert.Equal(["q"], metadata.Subscriptions.Keys);
        Assert.Equal(1, (await client.Admin.ListOffsetsAsync("t", StartPosition.Latest, Token))[0].Offset?.Value);
    }

    private static (string Name, Func<Task> Call)[] NativeCalls(ClusterLogClient client)
    {
        var (admin, log, consumer) = (client.Admin, client.GetLog("t"), client.GetNamedConsumer("q", "c"));
        var partition = log.Partition;
        return
        [
            ("read range", () => log.ReadPageAsync(new(), Token)),
            ("read offsets", () => log.ReadAtAsync([0], Token)),
            ("wait", () => client.ReadLogsAsync([(log, new())], TimeSpan.FromSeconds(1), Token)),
            ("describe log", () => log.DescribeAsync(Token)),
            ("hide", () => log.HideAsync([new(1, 0)], Token)),
            ("trim", () => log.TrimToLengthAsync(0, default, Token)),
            ("report ids", ProduceWithIdAsync),
            ("receive", () => consumer.ReceiveAsync(null, Token)),
            ("list pending", () => admin.Pending.ListAsync("q", null, Token)),
            ("ack pending", () => admin.Pending.AckAsync("q", partition, [new Offset(0)], Token)),
            ("claim", () => consumer.ClaimIdleAsync(TimeSpan.Zero, cancellationToken: Token).AnyAsync(Token).AsTask()),
            ("create consumer", () => admin.Pending.CreateConsumerAsync("q", partition, "c", Token)),
            ("set position", () => admin.Pending.SetPositionAsync("q", partition, new(0), null, Token)),
            ("publish", () => client.Channels.PublishAsync("c", "x"u8.ToArray(), Token)),
            ("subscribe", () => client.Channels.SubscribeAsync(["c"], null, Token)),
            ("list channels", () => client.Channels.ListAsync(null, Token)),
            ("channel ACL", () =>
                admin.Security.AddAclsAsync([new("User:u", AclResourceType.Channel, "c", AclOperation.Read)], Token)),
            ("snapshot", () => admin.Snapshots.CreateAsync("s", "q", null, Token)),
            ("retire", () => admin.RetireTopicAsync("t", Token)),
            ("hidden retention", () => admin.AlterTopicAsync("t", Set("hidden.retention.time", "1h"), Token)),
            ("topic retention", () => admin.AlterTopicAsync("t", Set("retention.acked", "1h"), Token)),
            ("queue retention", () => admin.AlterSubscriptionAsync("q", Set("retention.acked", "1h"), Token)),
            ("key redelivery", () => admin.AlterSubscriptionAsync("q", Set("key.redelivery", "rest"), Token)),
        ];

        static Settings Set(string name, string value) => new() { [name] = value };

        async Task ProduceWithIdAsync()
        {
            await using var producer = client.CreateProducer(new() { ReportIds = true });
            await producer.ProduceAsync(new ProducerRecord("t", "x"u8.ToArray()), Token);
        }
    }

    private static async Task CheckRedisAsync(GatewayCluster cluster)
    {
        using var redis = new RespClient(await RespClient.OpenAsync(cluster));
        string[] commands =
        [
            "XADD t * k v", "XADD new * k v", "XLEN t", "XRANGE t - +", "XREAD STREAMS t 0", "XTRIM t MAXLEN 0",
            "XREADGROUP GROUP q c STREAMS t >", "XPENDING t q", "XACK t q 1-0", "PUBLISH c x", "SUBSCRIBE c",
        ];
        await Assert.AllAsync(
            commands, async command => Assert.Matches($"^-ERR .*{Explanation}", await redis.RunAsync(command)));
    }

    private static async Task CheckPubSubAsync(GatewayCluster cluster)
    {
        using var channel = GrpcChannel.ForAddress($"http://{cluster.Brokers[0].Options.PubSub.Listen}");
        var publisher = new Publisher.PublisherClient(channel);
        var error = await Assert.ThrowsAsync<RpcException>(async () =>
            await publisher.CreateTopicAsync(new() { Name = "projects/p/topics/orders" }, cancellationToken: Token));
        Assert.Equal(StatusCode.FailedPrecondition, error.StatusCode);
        Assert.Matches(Explanation, error.Status.Detail);
    }

    private static async Task CheckKinesisAsync(GatewayCluster cluster)
    {
        using var http = new HttpClient();
        const string Entry = "'PartitionKey':'k','Data':'eA=='";
        Assert.Matches(Explanation, await CallAsync("PutRecord", $"'StreamName':'t',{Entry}", 400));
        Assert.Matches(Explanation, await CallAsync("PutRecords", $"'StreamName':'t','Records':[{{{Entry}}}]", 400));
        const string Shard = "'StreamName':'t','ShardId':'shardId-000000000000','ShardIteratorType':'TRIM_HORIZON'";
        var iterator = JsonElement.Parse(await CallAsync("GetShardIterator", Shard, 200)).GetProperty("ShardIterator");
        Assert.Matches(Explanation, await CallAsync("GetRecords", $"'ShardIterator':'{iterator}'", 400));

        async Task<string> CallAsync(string action, string members, int status)
        {
            using var request = new HttpRequestMessage(HttpMethod.Post, cluster.AwsUrl())
            {
                Headers = { { "X-Amz-Target", $"Kinesis_20131202.{action}" } },
                Content = new StringContent($"{{{members}}}".Replace('\'', '"')),
            };
            using var response = await http.SendAsync(request, Token);
            var text = await response.Content.ReadAsStringAsync(Token);
            Assert.True((int)response.StatusCode == status, $"{action}: {response.StatusCode} {text}");
            return text;
        }
    }
}
