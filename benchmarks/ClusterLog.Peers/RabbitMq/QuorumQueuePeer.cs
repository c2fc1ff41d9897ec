using ClusterLog.Peers.Load;
using RabbitMQ.Client;
using RabbitMQ.Client.Events;

namespace ClusterLog.Peers.RabbitMq;

/// <summary>
/// Quorum queues through RabbitMQ.Client, with asynchronous publisher confirms. A partition is a queue. The node that
/// declares it leads it, and it is written and read there, on a channel of its own.
/// </summary>
/// <param name="ports">The nodes' ports.</param>
/// <param name="ackEvery">How many deliveries a consumer acknowledges at a time; 0 for no acknowledgements.</param>
/// <param name="prefetch">The maximum of unacknowledged deliveries per queue; 0 for no limit.</param>
/// <param name="exchange">An existing exchange to publish through; empty for the default one.</param>
internal sealed class QuorumQueuePeer(int[] ports, int ackEvery, int prefetch, string exchange) : IPeer
{
    /// <inheritdoc/>
    public async Task CreateAsync(int partitions)
    {
        var quorum = new Dictionary<string, object?> { ["x-queue-type"] = "quorum" };
        await Task.WhenAll(ports.Select(async (port, node) =>
        {
            await using var connection = await ConnectAsync(port);
            await using var channel = await connection.CreateChannelAsync();
            for (var i = node; i < partitions; i += ports.Length)
            {
                await channel.QueueDeleteAsync(Name(i));
                await channel.QueueDeclareAsync(Name(i), durable: true, exclusive: false, autoDelete: false, quorum);
                if (exchange.Length > 0)
                {
                    await channel.QueueBindAsync(Name(i), exchange, Name(i));
                }
            }
        }));
    }

    /// <inheritdoc/>
    public IPublisher OpenPublisher(int partitions, Flight flight) =>
        new Publisher(OpenChannelsAsync(partitions, confirms: true).Result, flight, new(exchange));

    /// <inheritdoc/>
    public async Task ConsumeAsync(int partitions, RecordHandler onRecord, CancellationToken cancellationToken)
    {
        var channels = await OpenChannelsAsync(partitions, confirms: false);
        await Task.WhenAll(channels.Select(async (channel, partition) =>
        {
            var consumer = new AsyncEventingBasicConsumer(channel);
            consumer.ReceivedAsync += async (_, delivery) =>
            {
                onRecord(delivery.Body.Span);
                if (ackEvery > 0 && delivery.DeliveryTag % (ulong)ackEvery == 0)
                {
                    await channel.BasicAckAsync(delivery.DeliveryTag, multiple: ackEvery > 1, CancellationToken.None);
                }
            };
            await channel.BasicQosAsync(0, (ushort)prefetch, global: false, cancellationToken);
            await channel.BasicConsumeAsync(Name(partition), autoAck: ackEvery == 0, consumer, cancellationToken);
        }));

        // A queue can be read only once, so the connections may live as long as the process.
        await Task.Delay(Timeout.Infinite, cancellationToken);
    }

    private static string Name(int partition) => FormattableString.Invariant($"p{partition}");

    private static Task<IConnection> ConnectAsync(int port) =>
        new ConnectionFactory { HostName = "127.0.0.1", Port = port }.CreateConnectionAsync();

    private async Task<IChannel[]> OpenChannelsAsync(int partitions, bool confirms)
    {
        var connections = await Task.WhenAll(ports.Select(ConnectAsync));
        var options = new CreateChannelOptions(confirms, publisherConfirmationTrackingEnabled: false);
        return await Task.WhenAll(
            Enumerable.Range(0, partitions).Select(i => connections[i % ports.Length].CreateChannelAsync(options)));
    }

    private sealed class Publisher(IChannel[] channels, Flight flight, CachedString exchange) : IPublisher
    {
        private readonly BasicProperties _persistent = new() { Persistent = true };
        private readonly CachedString[] _names = [.. channels.Select((_, i) => new CachedString(Name(i)))];
        private readonly ConfirmedTags[] _tags = Array.ConvertAll(channels, channel => Track(channel, flight));

        public void Publish(int partition, long number, ReadOnlyMemory<byte> value)
        {
            _tags[partition].Add(number);
            channels[partition]
                .BasicPublishAsync(exchange, _names[partition], mandatory: false, _persistent, value)
                .Wait();
        }

        public void Flush()
        {
        }

        private static ConfirmedTags Track(IChannel channel, Flight flight)
        {
            var tags = new ConfirmedTags(flight);
            channel.BasicAcksAsync += (_, ack) =>
            {
                tags.Confirm((long)ack.DeliveryTag, ack.Multiple);
                return Task.CompletedTask;
            };
            channel.BasicNacksAsync += (_, _) =>
            {
                Flight.Fail("RabbitMQ sent a nack.");
                return Task.CompletedTask;
            };
            return tags;
        }
    }
}
