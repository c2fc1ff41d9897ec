using System.Text;
using System.Text.Json;
using ClusterLog.Aws.Wire;
using ClusterLog.Gateways.Tests.Clusters;
using static ClusterLog.Gateways.Tests.Aws.Clusters.AwsCluster;

namespace ClusterLog.Gateways.Tests.Aws.Kinesis;

/// <summary>Mutates valid requests in JSON and CBOR, with real iterators, sequence numbers and page tokens.</summary>
public sealed class KinesisMutationTests
{
    private const string Arn = "arn:aws:kinesis:r:0:stream/s";

    // An action and its members, with ' for ". No sample creates anything without a bound.
    private static readonly string[] Samples =
    [
        "PutRecord 'StreamName':'s','Data':'AP8=','PartitionKey':'k','ExplicitHashKey':'12345'",
        $"PutRecords 'StreamARN':'{Arn}','Records':[{{'Data':'AP8=','PartitionKey':'k'}}],'DryRun':true",
        "GetRecords 'ShardIterator':'@iterator','Limit':2",
        "GetShardIterator @shard,'ShardIteratorType':'AT_SEQUENCE_NUMBER','StartingSequenceNumber':'@number'",
        "GetShardIterator @shard,'ShardIteratorType':'AT_TIMESTAMP','Timestamp':1700000000123",
        "GetShardIterator @shard,'ShardIteratorType':'AT_TIMESTAMP','Timestamp':1700000000",
        "ListShards 'NextToken':'@token','MaxResults':1",
        "ListShards 'StreamName':'s','ShardFilter':{'Type':'AT_TIMESTAMP','Timestamp':1700000000}",
        "ListStreams 'NextToken':'YQ','Limit':1",
        $"ListStreamConsumers 'StreamARN':'{Arn}','NextToken':'YQ','StreamCreationTimestamp':1",
        $"DescribeStreamConsumer 'ConsumerARN':'{Arn}/consumer/c:1'",
        "SubscribeToShard 'ConsumerARN':'@consumer','ShardId':'none','StartingPosition':{'Type':'LATEST'}",
        "CreateStream 'StreamModeDetails':{'StreamMode':'ON_DEMAND'},'Tags':{'k':'v'},'MaxRecordSizeInKiB':1024",
        $"TagResource 'ResourceARN':'{Arn}','Tags':{{'k':'v'}}",
        "IncreaseStreamRetentionPeriod 'StreamName':'s','RetentionPeriodHours':1",
    ];

    [Fact]
    [Trait("Category", "Sweep")]
    public Task Requests_CauseErrorsOnly() => FuzzAsync(2_000);

    [Fact(Explicit = true)]
    public async Task AMillionRequests_CauseErrorsOnly() =>
        Assert.InRange(await FuzzAsync(1_000_000), long.MinValue, 64 << 20);

    /// <summary>Returns how much the heap has grown.</summary>
    private static async Task<long> FuzzAsync(int requests)
    {
        await using var cluster = await GatewayCluster.StartAsync(1);
        using var http = new HttpClient { BaseAddress = new(cluster.AwsUrl()) };
        var samples = await PrepareAsync(cluster);
        var (accepted, heap) = (0, GC.GetTotalMemory(forceFullCollection: true));

        await Parallel.ForAsync(0, requests, new ParallelOptions { MaxDegreeOfParallelism = 32 }, async (seed, _) =>
        {
            var (action, isCbor, valid) = samples[seed % samples.Count];
            var (status, answer) = await SendAsync(http, action, isCbor, Mutations.Apply(valid, new(seed)));
            Assert.True(status is 200 or 400, $"Seed {seed}: {status} {answer}");
            Interlocked.Add(ref accepted, status == 200 ? 1 : 0);
        });

        Assert.InRange(accepted, requests / 200, requests / 2);
        Assert.Equal(200, (await SendAsync(http, samples[0].Action, samples[0].IsCbor, samples[0].Body)).Status);
        var growth = GC.GetTotalMemory(forceFullCollection: true) - heap;
        TestContext.Current.TestOutputHelper!.WriteLine($"{accepted} accepted; the heap grew by {growth >> 20} MiB.");
        return growth;
    }

    private static async Task<List<(string Action, bool IsCbor, byte[] Body)>> PrepareAsync(GatewayCluster cluster)
    {
        var config = Config<Amazon.Kinesis.AmazonKinesisConfig>(cluster.AwsUrl());
        using var client = new Amazon.Kinesis.AmazonKinesisClient("test", "test", config);
        var stream = await TestStream.CreateAsync(client, "s", 2);
        var page = await client.ListShardsAsync(new() { StreamName = "s", MaxResults = 1 }, Token);
        var text = new StringBuilder(string.Join('\n', Samples))
            .Replace("@shard", $"'StreamName':'s','ShardId':'{TestStream.FirstShard}'")
            .Replace("@number", (await stream.PutAsync("x", "a")).SequenceNumber)
            .Replace("@iterator", await stream.IteratorAsync())
            .Replace("@consumer", await stream.RegisterAsync("c"))
            .Replace("@token", page.NextToken)
            .Replace('\'', '"');
        return
        [
            .. from sample in text.ToString().Split('\n')
               let parts = sample.Split(' ')
               let json = Encoding.UTF8.GetBytes($"{{{parts[1]}}}")
               from isCbor in (bool[])[false, true]
               select (parts[0], isCbor, isCbor ? CborReply.Encode((Reply)ToValue(JsonElement.Parse(json))) : json),
        ];
    }

    private static object ToValue(JsonElement json) => json.ValueKind switch
    {
        JsonValueKind.Object => Reply.Map(json.EnumerateObject().Select(static one => KeyValuePair.Create(
            one.Name, one.Name == "Data" ? new Blob(one.Value.GetBytesFromBase64()) : ToValue(one.Value))))!,
        JsonValueKind.Array => json.EnumerateArray().Select(ToValue).ToList(),
        JsonValueKind.String => json.GetString()!,
        JsonValueKind.Number => json.GetInt64(),
        _ => json.GetBoolean(),
    };

    private static async Task<(int Status, JsonElement Answer)> SendAsync(
        HttpClient http, string action, bool isCbor, byte[] body)
    {
        var type = $"application/x-amz-{(isCbor ? "cbor" : "json")}-1.1";
        using var request = new HttpRequestMessage(HttpMethod.Post, "/")
        {
            Headers = { { "X-Amz-Target", "Kinesis_20131202." + action } },
            Content = new ByteArrayContent(body) { Headers = { ContentType = new(type) } },
        };
        using var response = await http.SendAsync(request, Token);
        var answer = await response.Content.ReadAsByteArrayAsync(Token);
        var parsed = isCbor ? CborInput.Parse(answer, int.MaxValue)!.Value : JsonElement.Parse(answer);
        return ((int)response.StatusCode, parsed);
    }
}
