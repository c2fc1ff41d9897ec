using System.Text.Json.Serialization;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Catalog;
using ClusterLog.Protocol.Routing;

namespace ClusterLog.Amqp.Model;

/// <summary>
/// A queue's flags and declared arguments, and the values in effect, which a policy can change. Times are in
/// milliseconds.
/// </summary>
internal sealed record QueueDefinition(bool Durable, bool Exclusive, bool AutoDelete)
{
    /// <summary>Ten years, as in RabbitMQ.</summary>
    public const long TtlMsMax = 315_360_000_000;

    public const string Classic = "classic";
    public const string Quorum = "quorum";
    public const string Stream = "stream";

    /// <summary>The highest limit that the subscription setting <c>failures.max</c> can express.</summary>
    public const long CountedDeliveriesMax = 999;

    /// <summary>Stands in for a subscription that was not declared through AMQP.</summary>
    public static QueueDefinition Native { get; } = new(Durable: true, Exclusive: false, AutoDelete: false);

    /// <summary>Null for a queue of release 0.2.0, which did not store it, or of another protocol.</summary>
    public string? Type { get; init; }

    /// <summary>
    /// The declared arguments as a field table; null if release 0.2.0 stored the queue. The dead-letter names are
    /// empty here, because brokers authorize and hide only their properties.
    /// </summary>
    public byte[]? ArgumentTable
    {
        get;
        init => field = value is null ? null : FieldTable.Decode(value).Encode().ToArray();
    }

    public long? MessageTtl { get; init; }

    public long? Expires { get; init; }

    public long? MaxLength { get; init; }

    public long? MaxLengthBytes { get; init; }

    public bool RejectsPublish { get; init; }

    /// <summary>Whether a message that <see cref="RejectsPublish"/> refuses is dead-lettered too.</summary>
    public bool DeadLettersRejected { get; init; }

    /// <summary>How long a stream keeps its messages.</summary>
    public long? MaxAge { get; init; }

    public long MaxPriority { get; init; }

    public long? DeliveryLimit { get; init; }

    /// <summary>The server's default when the queue was declared. An argument or a policy overrides it.</summary>
    public long? DefaultDeliveryLimit { get; init; }

    public long? ConsumerTimeout { get; init; }

    // The three are stored only if set, so that other queues keep the bytes that links compare.
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? RetryType { get; init; }

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public long? RetryMin { get; init; }

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public long? RetryMax { get; init; }

    /// <summary>Null if requeued messages are delivered again at once.</summary>
    [JsonIgnore]
    public DelayedRetry? Retry => IsStream ? null : DelayedRetry.Of(RetryType, RetryMin, RetryMax);

    public bool SingleActiveConsumer { get; init; }

    public int Replicas { get; init; }

    public string? DeadLetterExchange { get; init; }

    public string? DeadLetterRoutingKey { get; init; }

    /// <summary>Whether a dead letter that reaches no queue waits for one. Stored only if set.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool KeepsUnroutable { get; init; }

    /// <summary>The internal queue that holds dead letters until they are forwarded.</summary>
    public string? DeadLetterBuffer { get; init; }

    public bool IsStream => Type == Stream;

    /// <summary>The policy that the values in effect include.</summary>
    public PolicyMark? Policy { get; init; }

    public PolicyMark? OperatorPolicy { get; init; }

    public bool NeedsDeadLetterBuffer => DeadLetterExchange is not null || DeliveryLimit is not null;

    /// <summary>Whether a length limit of 0 lets a message reach only a waiting consumer.</summary>
    public bool HasNoRoom => MaxLength == 0 || MaxLengthBytes == 0;

    public static CatalogKey KeyOf(string subscription) => AmqpValues.QueueKeyOf(subscription);

    /// <summary>Validates, stores and applies the arguments of a declaration.</summary>
    /// <param name="arguments">As the client sent them.</param>
    /// <param name="defaultType">The virtual host's. As in RabbitMQ, a temporary queue stays classic.</param>
    public QueueDefinition With(FieldTable arguments, string defaultType = Classic)
    {
        if (defaultType != Classic && Durable && !Exclusive && !AutoDelete
            && arguments.Find(QueueArguments.QueueType) is { Type: '\0' or 'V' } or { Text: "undefined" })
        {
            arguments = FieldTable.Decode(arguments.Encode());
            arguments[QueueArguments.QueueType] = Field.Of(defaultType);
        }

        var type = arguments.Find(QueueArguments.QueueType).Text is { } given and not "undefined" ? given : Classic;
        QueueArguments.Validate(arguments, type);
        if (type == Stream && (!Durable || Exclusive || AutoDelete))
        {
            throw AmqpException.Precondition("a stream must be durable, and neither exclusive nor auto-delete");
        }

        return (this with { Type = type }).Apply(arguments, policy: []);
    }

    /// <summary>Applies a policy's definition, whose keys lack the <c>x-</c>, instead of any earlier one.</summary>
    /// <remarks>Policies do not change streams.</remarks>
    public QueueDefinition WithPolicy(FieldTable policy) => Apply(DeclaredArguments(), IsStream ? [] : policy);

    /// <summary>Puts the retry arguments into effect that release 0.4.0 and earlier ones only stored.</summary>
    public QueueDefinition WithStoredRetry()
    {
        if (RetryType is not null || ArgumentTable is null)
        {
            return this;
        }

        var arguments = FieldTable.Decode(ArgumentTable);
        if (arguments.Find(DelayedRetry.TypeArgument).Text is not { } type)
        {
            return this;
        }

        return this with
        {
            RetryType = type,
            RetryMin = arguments.Find(DelayedRetry.MinArgument).Integer,
            RetryMax = arguments.Find(DelayedRetry.MaxArgument).Integer,
        };
    }

    /// <summary>Returns a new table with every argument of the declaration.</summary>
    public FieldTable DeclaredArguments()
    {
        var arguments = ArgumentTable is null ? RebuildArguments() : FieldTable.Decode(ArgumentTable);
        ReplaceNames(arguments, DeadLetterExchange, DeadLetterRoutingKey);
        return arguments;
    }

    /// <summary>
    /// Whether requeueing a message after this many deliveries counts against <c>failures.max</c>. The first requeues
    /// do not if the delivery limit is above that setting's range.
    /// </summary>
    public bool CountsRequeue(int deliveries) => deliveries > DeliveryLimit - CountedDeliveriesMax;

    /// <summary>How long a message with this <c>expiration</c> may wait here; null for no limit.</summary>
    public long? TtlOf(long? expiration) =>
        IsStream ? null : expiration is null || MessageTtl < expiration ? MessageTtl : expiration;

    public DeadLetterRoute RouteOf(QueueName queue) =>
        new(queue.VirtualHost, queue.Name, DeadLetterExchange, DeadLetterRoutingKey)
        {
            KeepsUnroutable = KeepsUnroutable,
        };

    /// <summary>The settings of the queue's subscription.</summary>
    public Dictionary<string, string> ToSettings() => QueueSettings.OfSubscription(this);

    private static void ReplaceNames(FieldTable arguments, string? exchange, string? routingKey)
    {
        Replace(QueueArguments.DeadLetterExchange, exchange);
        Replace(QueueArguments.DeadLetterRoutingKey, routingKey);

        void Replace(string name, string? text)
        {
            if (arguments.Find(name).Type == 'S')
            {
                arguments[name] = Field.Of(text ?? "");
            }
        }
    }

    private QueueDefinition Apply(FieldTable arguments, FieldTable policy)
    {
        var queue = this;
        foreach (var argument in QueueArguments.All)
        {
            var (value, preset) = (arguments.Find(argument.Name), policy.Find(argument.PolicyKey));
            var takesPolicy = argument.HasPolicyForClassic || Type != Classic;
            if (argument.Merge is { } merge && takesPolicy && preset.Type is not ('\0' or 'V'))
            {
                value = value.Type is '\0' or 'V' ? preset : merge(queue, value, preset);
            }

            queue = argument.Apply?.Invoke(queue, value) ?? queue;
        }

        var stored = FieldTable.Decode(arguments.Encode());
        ReplaceNames(stored, exchange: "", routingKey: "");
        return queue with { ArgumentTable = stored.Encode().ToArray() };
    }

    /// <summary>Release 0.2.0 stored only the values in effect.</summary>
    private FieldTable RebuildArguments()
    {
        (string Name, Field? Value)[] all =
        [
            ("x-message-ttl", Number(MessageTtl)),
            ("x-expires", Number(Expires)),
            ("x-max-length", Number(MaxLength)),
            ("x-max-length-bytes", Number(MaxLengthBytes)),
            ("x-overflow", Text(RejectsPublish ? "reject-publish" : null)),
            ("x-max-priority", Number(MaxPriority == 0 ? null : MaxPriority)),
            ("x-delivery-limit", Number(DeliveryLimit)),
            ("x-single-active-consumer", SingleActiveConsumer ? Field.Of(true) : null),
            ("x-quorum-initial-group-size", Number(Replicas == 0 ? null : Replicas)),
            (QueueArguments.DeadLetterExchange, Text(DeadLetterExchange)),
            (QueueArguments.DeadLetterRoutingKey, Text(DeadLetterRoutingKey)),
        ];
        FieldTable arguments = [];
        foreach (var (name, value) in all.Where(static one => one.Value is not null))
        {
            arguments[name] = value.GetValueOrDefault();
        }

        return arguments;

        static Field? Number(long? value) => value is { } number ? Field.Of(number) : null;

        static Field? Text(string? value) => value is null ? null : Field.Of(value);
    }
}
