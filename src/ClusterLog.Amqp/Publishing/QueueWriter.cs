using System.Globalization;
using ClusterLog.Amqp.Messages;
using ClusterLog.Amqp.Topology;
using ClusterLog.Amqp.Wire;
using ClusterLog.Client;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Security;

namespace ClusterLog.Amqp.Publishing;

/// <summary>Produces a message's copies for one connection or forwarder. One call at a time.</summary>
internal sealed class QueueWriter(VirtualHost host, AmqpOptions options) : IAsyncDisposable
{
    /// <summary>A producer keeps state for each topic, so it is replaced after this many of its queues were deleted.</summary>
    private const int DeletedQueuesMax = 256;

    private readonly Dictionary<long, Queue> _known = [];
    private readonly HashSet<string> _authorized = [];
    private long _authorizedAt;
    private Producer? _producer;

    /// <summary>Whether a failed copy's queue has been deleted. The copy then counts as delivered.</summary>
    public bool IsQueueGone(in DeliveryReport report) => report.Error is not null && host.Broker.FindTopic(report.Topic) is null;

    /// <summary>The same with current metadata: a lagging broker may know of a deletion, but not of the queue that replaced it.</summary>
    public async Task<bool> IsQueueStillGoneAsync(DeliveryReport report) => await host.Broker.TrySyncAsync() && IsQueueGone(report);

    public static long? ExpirationOf(Message message) => message[Property.Expiration] is not { Type: 'S' } field ? null
        : long.TryParse(field.Bytes.Span, NumberStyles.None, CultureInfo.InvariantCulture, out var ms) && ms <= QueueDefinition.TtlMsMax
            ? ms == 0 ? QueueDefinition.ZeroTtlMs : ms
            : throw AmqpException.Precondition($"invalid expiration '{field.Text}'");

    /// <summary>Checks the right to write, once per metadata version.</summary>
    public void Authorize(string resource)
    {
        if (_authorizedAt != host.Broker.Version)
        {
            _authorizedAt = host.Broker.Version;
            _authorized.Clear();
        }

        if (!_authorized.Contains(resource))
        {
            host.Authorize("AmqpPublish", resource, AclOperation.Write);
            _authorized.Add(resource);
        }
    }

    /// <summary>Completes when the copies are buffered, after which the body's memory is free. Unless it throws, each copy is reported once.</summary>
    public async ValueTask WriteAsync(Message message, List<Queue> queues, Action<DeliveryReport> onDelivery, CancellationToken cancellationToken)
    {
        var headers = MessageRecords.ToHeaders(message, message.Exchange.Length == 0 && queues is [var only] && only.Name == message.RoutingKey && only.Topic == only.Subscription);
        var expiration = ExpirationOf(message);
        foreach (var queue in queues)
        {
            var ttl = expiration is null || queue.Definition.MessageTtl < expiration ? queue.Definition.MessageTtl : expiration;
            var record = new ProducerRecord(queue.Topic, message.Body)
            {
                Headers = headers,
                Priority = (byte)Math.Min(message[Property.Priority].Integer ?? 0, queue.Definition.MaxPriority),
                ExpireAfter = ttl is { } ms ? TimeSpan.FromMilliseconds(ms) : null,
            };
            try
            {
                await (_known.ContainsKey(queue.Id) ? Task.CompletedTask : AddAsync(queue, cancellationToken));
                await _producer!.EnqueueAsync(record, onDelivery, cancellationToken);
            }
            catch (ClusterLogException error) when (error.Code != ErrorCode.RecordTooLarge)
            {
                onDelivery(new(new(queue.Topic, 0), default, default, error));
            }
        }
    }

    public ValueTask DisposeAsync() => _producer?.DisposeAsync() ?? default;

    private async Task AddAsync(Queue queue, CancellationToken cancellationToken)
    {
        await host.ResolveAsync(queue, cancellationToken);
        if (_known.Count % DeletedQueuesMax == 0 && _known.Values.Count(known => !host.Exists(known)) >= DeletedQueuesMax)
        {
            await DisposeAsync();
            _producer = null;
            _known.Clear();
        }

        _known[queue.Id] = queue;
        _producer ??= host.Lease.Client.CreateProducer(new()
        {
            Name = "amqp",
            Linger = TimeSpan.Zero,
            RecordBytesMax = options.MessageBytesMax,
            BufferBytesMax = options.PublishBytesMax + (2L * options.MessageBytesMax),
            DeliveryTimeout = host.Client.Options.RequestTimeout,
            AllowDuplicateHeaders = true,
            ReportsAtOnce = static code => code == ErrorCode.QueueFull,
        });
    }
}
