using ClusterLog.Peers.Load;
using StackExchange.Redis;

namespace ClusterLog.Peers.Redis;

/// <summary>
/// Redis streams through StackExchange.Redis, with pipelined batches. A partition is a key on the primary. WAIT and
/// XREAD BLOCK hold up their connection, so each partition's publisher and the consumer have their own.
/// </summary>
/// <param name="port">The primary's port.</param>
/// <param name="waitsFor">How many replicas must have a record before it counts as acknowledged.</param>
internal sealed class RedisPeer(int port, int waitsFor) : IPeer
{
    private const int BatchBytes = 64 * 1024;
    private const int ReadRecords = 1_000;
    private const int BlockMs = 1_000;

    /// <inheritdoc/>
    public async Task CreateAsync(int partitions)
    {
        await using var connection = Connect();
        await connection.GetDatabase().ExecuteAsync("DEL", [.. Enumerable.Range(0, partitions).Select(Key)]);
    }

    /// <inheritdoc/>
    public IPublisher OpenPublisher(int partitions, Flight flight)
    {
        var databases = Enumerable.Range(0, partitions).Select(_ => Connect().GetDatabase()).ToArray();
        return new BatchingPublisher(partitions, BatchBytes, (partition, records) =>
        {
            var (batch, key) = (databases[partition].CreateBatch(), Key(partition));
            Task[] replies =
            [
                .. records.Select(record => batch.StreamAddAsync(key, "v", record.Value)),
                waitsFor > 0 ? batch.ExecuteAsync("WAIT", waitsFor, 0) : Task.CompletedTask,
            ];
            batch.Execute();
            flight.CompleteAfter(Task.WhenAll(replies), Array.ConvertAll(records, record => record.Number));
        });
    }

    /// <inheritdoc/>
    public async Task ConsumeAsync(int partitions, RecordHandler onRecord, CancellationToken cancellationToken)
    {
        using var connection = Connect();
        var lastIds = Enumerable.Range(0, partitions).ToDictionary(Key, _ => "0-0");
        while (true)
        {
            // The typed API has no BLOCK. The reply is [[key, [[id, [field, value]], ...]], ...].
            object[] arguments =
                ["COUNT", ReadRecords, "BLOCK", BlockMs, "STREAMS", .. lastIds.Keys, .. lastIds.Values];
            var reply = await connection.GetDatabase().ExecuteAsync("XREAD", arguments).WaitAsync(cancellationToken);
            foreach (var stream in (RedisResult[]?)reply ?? [])
            {
                var entries = (RedisResult[])stream[1]!;
                foreach (var entry in entries)
                {
                    onRecord((byte[])entry[1][1]!);
                }

                lastIds[(string)stream[0]!] = (string)entries[^1][0]!;
            }
        }
    }

    public ConnectionMultiplexer Connect() => ConnectionMultiplexer.Connect(FormattableString.Invariant(
        $"127.0.0.1:{port},allowAdmin=true,protocol=resp2,asyncTimeout=60000,syncTimeout=60000"));

    private static string Key(int partition) => FormattableString.Invariant($"p{partition}");
}
