using System.Text;
using ClusterLog.Client.Abstractions;

namespace ClusterLog.Client.Hosting;

internal sealed class MessageSender(IClusterLogClient client, IProducer producer, MessageSerializer serializer)
    : IMessageSender
{
    public Task<DeliveryReport> SendAsync<T>(
        string topic, T message, string? key = null, CancellationToken cancellationToken = default)
    {
        var record = new ProducerRecord(topic) { Key = key is null ? null : Encoding.UTF8.GetBytes(key) };
        return SendAsync(record, message, cancellationToken);
    }

    public Task<DeliveryReport> SendAsync<T>(
        ProducerRecord record, T message, CancellationToken cancellationToken = default) =>
        producer.ProduceAsync(record with { Value = serializer.Write(message) }, cancellationToken);

    public async Task<TReply> RequestAsync<TRequest, TReply>(
        string topic, TRequest request, RequestOptions? options = null, CancellationToken cancellationToken = default)
    {
        var bytes = serializer.Write(request) ?? throw new ArgumentNullException(nameof(request));
        var reply = await client.RequestAsync(topic, bytes, options, cancellationToken).ConfigureAwait(false);
        return reply.Value is { } value ? serializer.For<TReply>().Deserialize(value) : default!;
    }
}
