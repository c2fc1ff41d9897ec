using ClusterLog.Client.Abstractions;
using ClusterLog.Client.Messages;
using ClusterLog.Protocol.Text;

namespace ClusterLog.Client.Hosting.Sending;

internal sealed class MessageSender(IClusterLogClient client, IProducer producer, SendPipeline pipeline)
    : IMessageSender
{
    private readonly Func<ProducerRecord, CancellationToken, Task<DeliveryReport>> _produce = producer.ProduceAsync;

    public Task<DeliveryReport> SendAsync<T>(
        string topic, T message, string? key = null, CancellationToken cancellationToken = default) =>
        SendAsync(SendPipeline.RecordFor(topic, key), message, cancellationToken);

    public Task<DeliveryReport> SendAsync<T>(
        ProducerRecord record, T message, CancellationToken cancellationToken = default) =>
        pipeline.SendAsync(record, message, cause: null, _produce, cancellationToken);

    public async Task<TReply> RequestAsync<TRequest, TReply>(
        string topic, TRequest request, RequestOptions? options = null, CancellationToken cancellationToken = default)
    {
        options ??= new RequestOptions();
        var record = new ProducerRecord(topic)
        {
            Key = options.Key,
            Headers = options.Headers,
            Priority = options.Priority,
            RoutingKey = options.RoutingKey,
        };
        var reply = await pipeline.SendAsync(record, request, cause: null, AskAsync, cancellationToken)
            .ConfigureAwait(false);
        return Read<TReply>(reply);

        Task<ConsumedRecord> AskAsync(ProducerRecord sent, CancellationToken token) => client.RequestAsync(
            sent.Topic,
            sent.Value ?? throw new ArgumentNullException(nameof(request)),
            options with
            {
                Key = sent.Key,
                Headers = sent.Headers,
                Priority = sent.Priority,
                RoutingKey = sent.RoutingKey,
            },
            token);
    }

    private TReply Read<TReply>(ConsumedRecord reply)
    {
        if (reply.Value is not { } value)
        {
            return default(TReply) is null
                ? default!
                : throw new RequestFailedException($"The reply is null; expected {typeof(TReply).Name}.");
        }

        var name = reply.GetHeader(MessageTypes.Header);
        var type = pipeline.Format.DerivedTypesOf(typeof(TReply)).Prepend(typeof(TReply))
            .FirstOrDefault(known => TypeName.Of(known).Accepted.Contains(name));
        if (type is null && name is not null && TypeName.Of(typeof(TReply)).IsDeclared)
        {
            throw new RequestFailedException(
                $"The reply has the type '{PrintableText.Shorten(name)}'; expected {typeof(TReply).Name}.");
        }

        return pipeline.Format.ReaderOf<TReply>(type ?? typeof(TReply))(value);
    }
}
