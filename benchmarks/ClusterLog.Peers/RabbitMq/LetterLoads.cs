using System.Globalization;
using ClusterLog.Cli.Measurement;
using ClusterLog.Peers.Load;
using RabbitMQ.Client;
using RabbitMQ.Client.Events;

namespace ClusterLog.Peers.RabbitMq;

/// <summary>
/// Moves a backlog from the quorum queue "work" to the queue "failed", and measures how fast it arrives. Each load
/// prints two results: its confirmed publishing, and then the move.
/// </summary>
/// <param name="load">Its duration is how long publishing may take, before all messages are due at once.</param>
internal sealed class LetterLoads(int port, long count, PeerLoad load, TimeProvider time)
{
    public static readonly string[] Names = ["reject", "expire", "delay", "await-redrive"];

    private const string Source = "work";
    private const string Target = "failed";
    private const string DelayedExchange = "later";
    private const ushort Prefetch = 2_000;

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan MoveTimeMax = TimeSpan.FromMinutes(5);

    public async Task RunAsync(string name)
    {
        await using var connection = await new ConnectionFactory { HostName = "127.0.0.1", Port = port }
            .CreateConnectionAsync();
        await using var channel = await connection.CreateChannelAsync();
        if (name == "await-redrive")
        {
            // The caller starts the redrive, whose start-up does not count.
            Console.WriteLine("ready");
            var early = await WaitForAsync(channel, Source, 1);
            await MeasureAsync(count - early, () => WaitForAsync(channel, Source, count));
            return;
        }

        await DeclareAsync(channel, hasDelayedExchange: name == "delay");
        var dueAt = time.GetUtcNow() + load.Duration;
        await MeasureAsync(count, () => PublishAsync(connection, name, dueAt));
        if (name == "reject")
        {
            await StartRejectingAsync(connection);
        }
        else if (dueAt - time.GetUtcNow() is { Ticks: > 0 } rest)
        {
            await Task.Delay(rest, time);
        }
        else
        {
            throw new TimeoutException("Publishing took longer than --duration.");
        }

        await MeasureAsync(count, () => WaitForAsync(channel, Target, count));
    }

    private static async Task DeclareAsync(IChannel channel, bool hasDelayedExchange)
    {
        var quorum = new Dictionary<string, object?> { ["x-queue-type"] = "quorum" };
        var withLetters = new Dictionary<string, object?>(quorum)
        {
            ["x-dead-letter-exchange"] = "amq.fanout",
        };
        await channel.QueueDeleteAsync(Source);
        await channel.QueueDeleteAsync(Target);
        await channel.QueueDeclareAsync(Target, durable: true, exclusive: false, autoDelete: false, quorum);
        await channel.QueueDeclareAsync(Source, durable: true, exclusive: false, autoDelete: false, withLetters);
        await channel.QueueBindAsync(Target, "amq.fanout", "");
        if (hasDelayedExchange)
        {
            var direct = new Dictionary<string, object?> { ["x-delayed-type"] = "direct" };
            await channel.ExchangeDeclareAsync(DelayedExchange, "x-delayed-message", true, false, direct);
            await channel.QueueBindAsync(Target, DelayedExchange, Source);
        }
    }

    private async Task PublishAsync(IConnection connection, string name, DateTimeOffset dueAt)
    {
        var options = new CreateChannelOptions(true, publisherConfirmationTrackingEnabled: true);
        await using var channel = await connection.CreateChannelAsync(options);
        var body = new byte[load.RecordBytes];
        var unconfirmed = new Queue<Task>();
        for (var sent = 0L; sent < count; sent++)
        {
            var delayMs = Math.Max(1, (long)(dueAt - time.GetUtcNow()).TotalMilliseconds);
            var properties = new BasicProperties
            {
                Persistent = true,
                Expiration = name == "expire" ? delayMs.ToString(CultureInfo.InvariantCulture) : null,
                Headers = name == "delay" ? new Dictionary<string, object?> { ["x-delay"] = delayMs } : null,
            };
            var exchange = name == "delay" ? DelayedExchange : "";
            unconfirmed.Enqueue(channel.BasicPublishAsync(exchange, Source, false, properties, body).AsTask());
            if (unconfirmed.Count >= load.Window)
            {
                await unconfirmed.Dequeue();
            }
        }

        await Task.WhenAll(unconfirmed);
    }

    private static async Task StartRejectingAsync(IConnection connection)
    {
        // The channel ends with its connection.
        var channel = await connection.CreateChannelAsync();
        var consumer = new AsyncEventingBasicConsumer(channel);
        consumer.ReceivedAsync += async (_, delivery) =>
            await channel.BasicRejectAsync(delivery.DeliveryTag, requeue: false);
        await channel.BasicQosAsync(0, Prefetch, global: false);
        await channel.BasicConsumeAsync(Source, autoAck: false, consumer);
    }

    private async Task MeasureAsync(long messages, Func<Task> work)
    {
        var span = await MeasuredSpan.OfAsync(time, static () => 0, work);
        Console.WriteLine(PeerJson.From(messages, load.RecordBytes, span));
    }

    private async Task<long> WaitForAsync(IChannel channel, string queue, long messages)
    {
        using var timeout = new CancellationTokenSource(MoveTimeMax, time);
        while (true)
        {
            var found = await channel.MessageCountAsync(queue, timeout.Token);
            if (found > count)
            {
                throw new InvalidOperationException($"{found} messages have arrived instead of {count}.");
            }

            if (found >= messages)
            {
                return found;
            }

            await Task.Delay(PollInterval, time, timeout.Token);
        }
    }
}
