using ClusterLog.Peers.Load;
using NATS.Client.Core;
using NATS.Client.JetStream;
using NATS.Client.JetStream.Models;

namespace ClusterLog.Peers.Nats;

/// <summary>
/// NATS JetStream through NATS.Net, with concurrent publishing and ordered consumers. A partition is a stream. It is
/// written and read at its leader, which saves the servers a hop.
/// </summary>
/// <param name="ports">The ports of the servers n0, n1 and n2.</param>
internal sealed class NatsPeer(int[] ports) : IPeer
{
    private const int PullRecords = 4_000;
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(60);

    private readonly NatsJSContext[] _servers = Array.ConvertAll(ports, Connect);

    /// <inheritdoc/>
    public async Task CreateAsync(int partitions)
    {
        foreach (var name in await _servers[0].ListStreamNamesAsync().ToArrayAsync())
        {
            await _servers[0].DeleteStreamAsync(name);
        }

        foreach (var name in Enumerable.Range(0, partitions).Select(Name))
        {
            await _servers[0].CreateStreamAsync(new StreamConfig(name, [name]) { NumReplicas = TopicClient.Replicas });
        }
    }

    /// <inheritdoc/>
    public IPublisher OpenPublisher(int partitions, Flight flight) =>
        new Publisher(Task.WhenAll(Enumerable.Range(0, partitions).Select(FindLeaderAsync)).Result, flight);

    /// <inheritdoc/>
    public async Task ConsumeAsync(int partitions, RecordHandler onRecord, CancellationToken cancellationToken) =>
        await await Task.WhenAny(Enumerable.Range(0, partitions).Select(async partition =>
        {
            var leader = await FindLeaderAsync(partition);
            var consumer = await leader.CreateOrderedConsumerAsync(Name(partition), null, cancellationToken);
            var options = new NatsJSConsumeOpts { MaxMsgs = PullRecords };
            var messages = consumer.ConsumeAsync<NatsMemoryOwner<byte>>(null, options, cancellationToken);
            await foreach (var message in messages)
            {
                using var value = message.Data;
                onRecord(value.Span);
            }
        }));

    private static string Name(int partition) => FormattableString.Invariant($"p{partition}");

    private static NatsJSContext Connect(int port) => new(new NatsConnection(new NatsOpts
    {
        Url = FormattableString.Invariant($"nats://127.0.0.1:{port}"),
        RequestTimeout = Timeout,
        CommandTimeout = Timeout,
        SubPendingChannelFullMode = System.Threading.Channels.BoundedChannelFullMode.Wait,
    }));

    private async Task<NatsJSContext> FindLeaderAsync(int partition)
    {
        var stream = await _servers[0].GetStreamAsync(Name(partition));
        return _servers[stream.Info.Cluster!.Leader![^1] - '0'];
    }

    private sealed class Publisher(NatsJSContext[] leaders, Flight flight) : IPublisher
    {
        private readonly string[] _subjects = [.. Enumerable.Range(0, leaders.Length).Select(Name)];

        public void Publish(int partition, long number, ReadOnlyMemory<byte> value)
        {
            var future = leaders[partition].PublishConcurrentAsync(_subjects[partition], value).Wait();
            flight.CompleteAfter(AwaitAckAsync(future), [number]);
        }

        public void Flush()
        {
        }

        private static async Task AwaitAckAsync(NatsJSPublishConcurrentFuture future)
        {
            await using (future)
            {
                (await future.GetResponseAsync()).EnsureSuccess();
            }
        }
    }
}
