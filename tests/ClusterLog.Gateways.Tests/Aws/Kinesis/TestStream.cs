using System.Text;
using Amazon.Kinesis;
using Amazon.Kinesis.Model;
using static ClusterLog.Gateways.Tests.Aws.Clusters.AwsCluster;
using Record = Amazon.Kinesis.Model.Record;

namespace ClusterLog.Gateways.Tests.Aws.Kinesis;

/// <summary>Short forms of the SDK's calls on one stream.</summary>
internal sealed record TestStream(AmazonKinesisClient Client, string Name)
{
    public const string FirstShard = "shardId-000000000000";

    public string Arn => "arn:aws:kinesis:us-east-1:000000000000:stream/" + Name;

    public static async Task<TestStream> CreateAsync(AmazonKinesisClient client, string name, int shards = 1)
    {
        await client.CreateStreamAsync(new() { StreamName = name, ShardCount = shards }, Token);
        return new(client, name);
    }

    public static string TextOf(Record record) => Encoding.UTF8.GetString(record.Data.ToArray());

    public static PutRecordsRequestEntry Entry(string text, string key = "k") =>
        new() { PartitionKey = key, Data = new(Encoding.UTF8.GetBytes(text)) };

    public Task<PutRecordResponse> PutAsync(string text, string key = "k") =>
        Client.PutRecordAsync(new() { StreamName = Name, PartitionKey = key, Data = Entry(text).Data }, Token);

    public Task<PutRecordsResponse> PutAsync(IEnumerable<PutRecordsRequestEntry> entries) =>
        Client.PutRecordsAsync(new() { StreamARN = Arn, Records = [.. entries] }, Token);

    public async Task<string> IteratorAsync(
        string type = "TRIM_HORIZON", string? number = null, DateTime? time = null, string shard = FirstShard)
    {
        var request = new GetShardIteratorRequest
        {
            StreamName = Name,
            ShardId = shard,
            ShardIteratorType = type,
            StartingSequenceNumber = number,
            Timestamp = time,
        };
        return (await Client.GetShardIteratorAsync(request, Token)).ShardIterator;
    }

    public Task<GetRecordsResponse> GetAsync(string iterator, int? limit = null) =>
        Client.GetRecordsAsync(new() { ShardIterator = iterator, Limit = limit }, Token);

    /// <summary>The data of one GetRecords, joined by spaces.</summary>
    public async Task<string> ReadAsync(string? iterator = null) =>
        string.Join(' ', (await GetAsync(iterator ?? await IteratorAsync())).Records.Select(TextOf));

    public async Task<List<Shard>> ShardsAsync() =>
        (await Client.ListShardsAsync(new() { StreamName = Name }, Token)).Shards;

    public async Task<StreamDescriptionSummary> SummaryAsync() =>
        (await Client.DescribeStreamSummaryAsync(new() { StreamARN = Arn }, Token)).StreamDescriptionSummary;

    public async Task<string> RegisterAsync(string consumer)
    {
        var request = new RegisterStreamConsumerRequest { StreamARN = Arn, ConsumerName = consumer };
        return (await Client.RegisterStreamConsumerAsync(request, Token)).Consumer.ConsumerARN;
    }

    /// <summary>The result ends with the response.</summary>
    public async Task<IAsyncEnumerator<SubscribeToShardEvent>> SubscribeAsync(
        string consumer, string type = "TRIM_HORIZON", string? number = null, string shard = FirstShard)
    {
        var from = new StartingPosition { Type = type, SequenceNumber = number };
        var response = await Client.SubscribeToShardAsync(
            new() { ConsumerARN = consumer, ShardId = shard, StartingPosition = from }, Token);
        return EventsAsync().GetAsyncEnumerator(Token);

        async IAsyncEnumerable<SubscribeToShardEvent> EventsAsync()
        {
            using var events = response.EventStream;
            await foreach (var one in events)
            {
                if (one is SubscribeToShardEvent records)
                {
                    yield return records;
                }
            }
        }
    }
}
