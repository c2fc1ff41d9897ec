using System.Text;
using Amazon.Kinesis;
using Amazon.Kinesis.Model;
using ClusterLog.Chaos.Workloads.Gateways;

namespace ClusterLog.Chaos.Swarm.Clients;

/// <summary>AWSSDK.Kinesis.</summary>
internal static class KinesisClients
{
    public static async Task SendAsync(Sender sender, CancellationToken cancellationToken)
    {
        using var kinesis = Connect(sender.PickBroker());
        await foreach (var batch in sender.BatchesAsync(cancellationToken))
        {
            var records = batch.Select(static entry => new PutRecordsRequestEntry
            {
                PartitionKey = entry.Key ?? $"{entry.Id}",
                Data = new MemoryStream(Encoding.UTF8.GetBytes(entry.Body)),
            });
            var request = new PutRecordsRequest { StreamName = sender.Topic, Records = [.. records] };
            var response = await kinesis.PutRecordsAsync(request, cancellationToken);
            foreach (var (entry, result) in batch.Zip(response.Records))
            {
                if (result.ErrorCode is null)
                {
                    sender.Ledger.Confirm(entry);
                }
            }
        }
    }

    /// <summary>Reads a child shard only after its parent has ended, as the Kinesis Client Library does.</summary>
    public static async Task PollAsync(Reader reader, CancellationToken cancellationToken)
    {
        using var kinesis = Connect(reader.PickBroker());

        // Null for a shard that has ended.
        var iterators = new Dictionary<string, string?>();
        while (true)
        {
            var shards = (await kinesis.ListShardsAsync(new() { StreamName = reader.Topic }, cancellationToken)).Shards;
            var unfinished = shards.Select(static shard => shard.ShardId)
                .Where(id => iterators.GetValueOrDefault(id, defaultValue: "") is not null)
                .ToHashSet();
            foreach (var shard in shards.Where(shard => unfinished.Contains(shard.ShardId)))
            {
                if (shard.ParentShardId is null || !unfinished.Contains(shard.ParentShardId))
                {
                    var iterator = iterators.GetValueOrDefault(shard.ShardId)
                        ?? await OpenAsync(kinesis, reader.Topic, shard.ShardId, cancellationToken);
                    iterators[shard.ShardId] = await ReadPageAsync(kinesis, reader, iterator, cancellationToken);
                }
            }

            await reader.Lane.WaitAsync(400, cancellationToken);
        }
    }

    private static async Task<string> OpenAsync(
        AmazonKinesisClient kinesis, string stream, string shard, CancellationToken cancellationToken)
    {
        var request = new GetShardIteratorRequest
        {
            StreamName = stream,
            ShardId = shard,
            ShardIteratorType = ShardIteratorType.TRIM_HORIZON,
        };
        return (await kinesis.GetShardIteratorAsync(request, cancellationToken)).ShardIterator;
    }

    private static async Task<string?> ReadPageAsync(
        AmazonKinesisClient kinesis, Reader reader, string iterator, CancellationToken cancellationToken)
    {
        var page = await kinesis.GetRecordsAsync(new() { ShardIterator = iterator, Limit = 500 }, cancellationToken);
        foreach (var record in page.Records ?? [])
        {
            reader.Take(Encoding.UTF8.GetString(record.Data.ToArray()), record.PartitionKey);
            await reader.MaybeStallAsync(cancellationToken);
        }

        return page.NextShardIterator;
    }

    private static AmazonKinesisClient Connect(Site.Broker broker) =>
        new(AwsConnection.AnyCredentials, AwsConnection.Configure(new AmazonKinesisConfig(), broker.Aws));
}
