using System.Security.Cryptography.X509Certificates;
using System.Text;
using RabbitMQ.Client;
using RabbitMQ.Client.Events;

namespace ClusterLog.Chaos.Workloads.Gateways;

/// <summary>RabbitMQ.Client with publisher confirms and manual acks, on a fanout exchange with one durable queue.</summary>
/// <param name="isLarge">Whether each message is a <see cref="LargeBody"/>.</param>
internal sealed class AmqpQueueClient(GatewayTargets targets, string queue, bool isLarge = false) : IQueueClient
{
    /// <summary>Bounds the disk space of large messages while consumers are down. More are nacked.</summary>
    private static readonly Dictionary<string, object?> LargeQueue =
        new() { ["x-max-length"] = 16, ["x-overflow"] = "reject-publish" };

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(5);

    private readonly string _exchange = $"{queue}.in";

    public string Protocol => isLarge ? "AMQP 16 MiB" : "AMQP";

    public Task DeclareAsync(int broker, CancellationToken cancellationToken) => WithChannelAsync(
        broker,
        async channel =>
        {
            await channel.ExchangeDeclareAsync(_exchange, ExchangeType.Fanout, durable: true, cancellationToken: cancellationToken);
            await channel.QueueDeclareAsync(
                queue, durable: true, exclusive: false, autoDelete: false, isLarge ? LargeQueue : null,
                cancellationToken: cancellationToken);
            await channel.QueueBindAsync(queue, _exchange, "", cancellationToken: cancellationToken);
        },
        cancellationToken);

    public Task SendAsync(int broker, IAsyncEnumerable<string[]> batches, Action<string> confirmed, CancellationToken cancellationToken) => WithChannelAsync(
        broker,
        async channel =>
        {
            await foreach (var batch in batches)
            {
                await Task.WhenAll(batch.Select(async body =>
                {
                    // Not mandatory: a broker that routes by stale bindings must show up as a loss.
                    var properties = new BasicProperties { Persistent = true };
                    await channel.BasicPublishAsync(_exchange, "", false, properties, Encode(body), cancellationToken);
                    confirmed(body);
                }));
            }
        },
        cancellationToken);

    public Task ReceiveAsync(int broker, Func<string, bool> accept, CancellationToken cancellationToken) => WithChannelAsync(
        broker,
        async channel =>
        {
            var (consumer, ended) = (new AsyncEventingBasicConsumer(channel), new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously));
            consumer.UnregisteredAsync += (_, _) => Task.FromResult(ended.TrySetResult());
            consumer.ReceivedAsync += (_, delivery) => accept(Decode(delivery.Body.Span))
                ? channel.BasicAckAsync(delivery.DeliveryTag, multiple: false, cancellationToken).AsTask()
                : channel.BasicNackAsync(delivery.DeliveryTag, multiple: false, requeue: true, cancellationToken).AsTask();
            await channel.BasicQosAsync(0, (ushort)(isLarge ? 2 : 100), global: false, cancellationToken);
            await channel.BasicConsumeAsync(queue, autoAck: false, consumer, cancellationToken);
            await ended.Task.WaitAsync(cancellationToken);
            throw new IOException($"The consumer has ended: {channel.CloseReason}");
        },
        cancellationToken);

    private byte[] Encode(string number) => isLarge ? LargeBody.Encode(number) : Encoding.UTF8.GetBytes(number);

    private string Decode(ReadOnlySpan<byte> body) => isLarge ? LargeBody.Decode(body) : Encoding.UTF8.GetString(body);

    private async Task WithChannelAsync(int broker, Func<IChannel, Task> use, CancellationToken cancellationToken)
    {
        var address = targets.Brokers[broker].Amqp;
        var factory = new ConnectionFactory
        {
            HostName = address.Address.ToString(),
            Port = address.Port,
            UserName = targets.Key.User,
            Password = targets.Password,
            AutomaticRecoveryEnabled = false,
            RequestedConnectionTimeout = Timeout,
            RequestedHeartbeat = Timeout,
            Ssl = new(address.Address.ToString(), enabled: targets.Trust is not null) { CertificateValidationCallback = (_, certificate, _, _) => IsTrusted(certificate) },
        };
        await using var connection = await factory.CreateConnectionAsync(cancellationToken);
        await use(await connection.CreateChannelAsync(new(publisherConfirmationsEnabled: true, publisherConfirmationTrackingEnabled: true), cancellationToken));
    }

    private bool IsTrusted(X509Certificate? certificate)
    {
        using var chain = new X509Chain { ChainPolicy = targets.Trust!.CertificateChainPolicy!.Clone() };
        return certificate is X509Certificate2 leaf && chain.Build(leaf);
    }
}
