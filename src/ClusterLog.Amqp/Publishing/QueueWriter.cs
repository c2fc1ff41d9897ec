using System.Globalization;
using ClusterLog.Amqp.Messages;
using ClusterLog.Amqp.Model;
using ClusterLog.Amqp.Topology;
using ClusterLog.Client;
using ClusterLog.Gateways.Sessions;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Routing;

namespace ClusterLog.Amqp.Publishing;

/// <summary>Produces a message's copies for one connection or forwarder. One call at a time.</summary>
internal sealed class QueueWriter(VirtualHost host, AmqpOptions options, Action<bool>? onStorageFull = null)
    : IAsyncDisposable
{
    /// <summary>A producer keeps state for each topic, so it is replaced after this many of its queues were deleted.</summary>
    private const int DeletedQueuesMax = 256;

    private readonly Dictionary<long, Queue> _known = [];
    private Producer? _producer;
    private QueueWriter? _routing;
    private RejectedLetters? _rejected;

    public PublishAccess Access { get; } = new(host);

    public long MetadataVersion => host.Broker.Version;

    private Producer Producer => options.SharesProducer ? host.Lease.Producer : _producer!;

    /// <summary>Whether a failed copy's queue has been deleted. The copy then counts as delivered.</summary>
    public bool IsQueueGone(in DeliveryReport report) => report.Error is not null && host.Broker.FindTopic(report.Topic) is null;

    /// <summary>The same with current metadata: a lagging broker may know of a deletion, but not of the queue that replaced it.</summary>
    public async Task<bool> IsQueueStillGoneAsync(DeliveryReport report) => await host.Broker.TrySyncAsync() && IsQueueGone(report);

    /// <summary>
    /// Whether a failed copy's queue was deleted after a metadata version, also if a new one has its name. The queue's
    /// leader may know that before this broker does.
    /// </summary>
    public async Task<bool> WasQueueDeletedAsync(DeliveryReport report, long since) => await host.Broker.TrySyncAsync()
        && (IsQueueGone(report) || host.Broker.FindSubscription(report.Topic)?.Version > since);

    public static long? ExpirationOf(Message message) => message[Property.Expiration] is not { Type: 'S' } field ? null
        : long.TryParse(field.Bytes.Span, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var ms)
            && ms is >= 0 and <= QueueDefinition.TtlMsMax
            ? ms == 0 ? AmqpValues.ZeroTtlMs : ms
            : throw AmqpException.Precondition($"invalid expiration '{field.Text}'");

    public void ReportDropped(string exchange, string topic, DropReason reason) =>
        host.Broker.Routes.ReportDropped(host.ResourceOf(exchange), topic, reason);

    public bool SharesTenant(string exchange, string topic) =>
        host.Broker.Routes.SharesTenant(host.ResourceOf(exchange), topic);

    /// <summary>Completes when the copies are buffered, after which the body's memory is free. Unless it throws, each copy is reported once.</summary>
    public async ValueTask WriteAsync(Message message, List<Queue> queues, Action<DeliveryReport> onDelivery, CancellationToken cancellationToken)
    {
        var isRouted = message.Exchange.Length > 0;
        var headers = MessageRecords.ToHeaders(message, message.Exchange.Length == 0 && queues is [var only] && only.Name == message.RoutingKey && only.Topic == only.Subscription);
        var expiration = ExpirationOf(message);
        foreach (var queue in queues)
        {
            var definition = queue.Definition;
            var priority = message[Property.Priority].Integer ?? 0;
            var record = new ProducerRecord(queue.Topic, message.Body)
            {
                Headers = queue.DelayMs == 0 ? headers : DelayedHeaders(message, queue),
                DeliverAfter = queue.DelayMs == 0 ? null : TimeSpan.FromMilliseconds(queue.DelayMs),
                Priority = AmqpPriority.LevelOf(priority, definition.MaxPriority, definition.Type),

                // A queue's owner can write any numbers through the catalog, which must not fail the publisher.
                ExpireAfter = queue.DelayedKeys is null && definition.TtlOf(expiration) is { } ms
                    ? TimeSpan.FromMilliseconds(queue.DelayMs + Math.Clamp(ms, 1, QueueDefinition.TtlMsMax)) : null,
            };
            var report = definition is { DeadLettersRejected: true, DeadLetterBuffer: { } buffer }
                ? (_rejected ??= new(host, options)).Watch(buffer, record, onDelivery)
                : onDelivery;
            if (definition is { RejectsPublish: true, HasNoRoom: true })
            {
                var full = new ClusterLogException(ErrorCode.QueueFull, "The queue's length limit is 0.");
                report(new(new(queue.Topic, 0), default, default, full));
                continue;
            }

            try
            {
                var writer = isRouted && Access.PathTo(queue) != CopyPath.Direct
                    ? _routing ??= new(host.ForRouting(), options, onStorageFull)
                    : this;
                await (writer._known.ContainsKey(queue.Id)
                    ? Task.CompletedTask : writer.AddAsync(queue, cancellationToken));
                await writer.Producer.EnqueueAsync(record, report, cancellationToken);
            }
            catch (ClusterLogException error) when (isRouted || error.Code != ErrorCode.RecordTooLarge)
            {
                onDelivery(new(new(queue.Topic, 0), default, default, error));
            }
            catch (AmqpException error) when (isRouted)
            {
                // Version 0.2.0 could bind a subscription to a topic pattern.
                onDelivery(new(new(queue.Topic, 0), default, default, new(ErrorCode.InvalidTopicName, error.Message)));
            }
        }
    }

    /// <summary>Buffers one record for a queue as it is.</summary>
    public async Task EnqueueAsync(
        Queue queue, ProducerRecord record, Action<DeliveryReport> onDelivery, CancellationToken cancellationToken)
    {
        await (_known.ContainsKey(queue.Id) ? Task.CompletedTask : AddAsync(queue, cancellationToken));
        await Producer.EnqueueAsync(record, onDelivery, cancellationToken);
    }

    public async ValueTask DisposeAsync()
    {
        await (_producer?.DisposeAsync() ?? default);
        await (_routing?.DisposeAsync() ?? default);
        await (_rejected?.DisposeAsync() ?? default);
    }

    private static List<RecordHeader> DelayedHeaders(Message message, Queue queue) =>
    [
        .. MessageRecords.ToHeaders(message.AfterDelay(queue.DelayMs), isDirect: false),
        .. (queue.DelayedKeys ?? []).Select(static key => RecordHeader.Text(RouteTopics.KeyHeader, key)),
    ];

    private async Task AddAsync(Queue queue, CancellationToken cancellationToken)
    {
        await host.ResolveAsync(queue, cancellationToken);
        if (_known.Count % DeletedQueuesMax == 0 && _known.Values.Count(known => !host.Exists(known)) >= DeletedQueuesMax)
        {
            await (_producer?.DisposeAsync() ?? default);
            _producer = null;
            _known.Clear();
        }

        _known[queue.Id] = queue;
        if (options.SharesProducer)
        {
            return;
        }

        // At its default, a producer follows each topic's limit. Above it, the brokers decide.
        var recordBytesMax = options.RecordBytesMax <= ProtocolLimits.RecordBytesMax
            ? ProtocolLimits.RecordBytesMax
            : Math.Max(options.RecordBytesMax, ProtocolLimits.LargeRecordBytesMax);
        _producer ??= host.Lease.Client.CreateProducer(new()
        {
            Name = "amqp",
            Linger = TimeSpan.Zero,
            RecordBytesMax = recordBytesMax,
            BufferBytesMax = options.PublishBytesMax + (2L * recordBytesMax),
            DeliveryTimeout = host.Client.Options.RequestTimeout,
            AllowDuplicateHeaders = true,
            OnStorageFull = onStorageFull,
            ReportsAtOnce = static code => code == ErrorCode.QueueFull,
        });
    }
}
