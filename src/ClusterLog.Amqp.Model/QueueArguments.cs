using ClusterLog.Protocol.Routing;
using static ClusterLog.Amqp.Model.ArgumentRule;

namespace ClusterLog.Amqp.Model;

/// <summary>
/// RabbitMQ's queue arguments. Others are stored and reported, but not validated or compared, as in RabbitMQ.
/// </summary>
internal static class QueueArguments
{
    public const string QueueType = "x-queue-type";
    public const string DeadLetterExchange = "x-dead-letter-exchange";
    public const string DeadLetterRoutingKey = "x-dead-letter-routing-key";

    /// <summary>The most replicas that a partition can have.</summary>
    private const int ReplicasMax = 7;

    /// <summary>RabbitMQ takes any value. A longer delay could only be cut short.</summary>
    private static readonly ArgumentRule RetryMinimum = new(
        $"at most {DelayedRetry.DelayMsMax} (12 hours)",
        static value => value.Integer is null or <= DelayedRetry.DelayMsMax);

    public static IReadOnlyList<QueueArgument> All { get; } =
    [
        new(QueueType, Choice("classic", "quorum", "stream", "undefined"))
        {
            // QueueDefinition.With applies it, because a policy must not give a type to a queue of release 0.2.0.
            Apply = static (queue, _) => queue,
            IsForStreams = true,

            // That release let a redeclaration switch between classic and quorum.
            Normalize = Ignore("classic", "quorum", "undefined"),
        },
        new("x-message-ttl", Integer(0, QueueDefinition.TtlMsMax))
        {
            Apply = static (queue, value) =>
                queue with { MessageTtl = value.Integer == 0 ? AmqpValues.ZeroTtlMs : value.Integer },
            Merge = Lower,
            Normalize = static text => text == "0" ? $"{AmqpValues.ZeroTtlMs}" : text,
        },
        new("x-expires", Integer(1, QueueDefinition.TtlMsMax))
        {
            Apply = static (queue, value) => queue with { Expires = value.Integer },
            Merge = Lower,
        },
        new("x-max-length", Integer(0))
        {
            Apply = static (queue, value) => queue with { MaxLength = value.Integer },
            Merge = Lower,
        },
        new("x-max-length-bytes", Integer(0))
        {
            Apply = static (queue, value) => queue with { MaxLengthBytes = value.Integer },
            Merge = Lower,
            IsForStreams = true,
        },
        new("x-overflow", Choice("drop-head", "reject-publish", "reject-publish-dlx"))
        {
            Apply = ApplyOverflow,
            Merge = static (queue, declared, policy) => queue.Type == QueueDefinition.Quorum ? policy : declared,
            Normalize = static text => text ?? "drop-head",
        },
        new("x-max-priority", Integer(0, byte.MaxValue))
        {
            Apply = static (queue, value) => queue with { MaxPriority = value.Integer ?? 0 },
            Normalize = Ignore("0"),
        },
        new("x-delivery-limit", Any)
        {
            Apply = static (queue, value) => queue with
            {
                DeliveryLimit = (value.Integer ?? queue.DefaultDeliveryLimit) is >= 0 and var limit ? limit : null,
            },
            Merge = Lower,
            Normalize = Ignore("-1"),
        },
        new("x-single-active-consumer", Flag)
        {
            Apply = static (queue, value) => queue with { SingleActiveConsumer = value.Boolean == true },
            Normalize = Ignore("false"),
        },
        new("x-consumer-timeout", Any)
        {
            Apply = static (queue, value) => queue with { ConsumerTimeout = value.Integer > 0 ? value.Integer : null },
            Merge = Lower,
            IsForStreams = true,
            IsCompared = false,
        },

        // Streams take these without effect, because releases accepted them as unknown arguments.
        new(DelayedRetry.TypeArgument, Any)
        {
            Apply = static (queue, value) => queue with { RetryType = value.Text },
            Merge = static (_, _, policy) => policy,
            HasPolicyForClassic = false,
            IsForStreams = true,
        },
        new(DelayedRetry.MinArgument, RetryMinimum)
        {
            Apply = static (queue, value) => queue with { RetryMin = value.Integer },
            Merge = Lower,
            HasPolicyForClassic = false,
            IsForStreams = true,
        },
        new(DelayedRetry.MaxArgument, Any)
        {
            Apply = static (queue, value) => queue with { RetryMax = value.Integer },
            Merge = Lower,
            HasPolicyForClassic = false,
            IsForStreams = true,
        },
        new("x-quorum-initial-group-size", Integer(1)) { Apply = ApplyReplicas },
        new("x-initial-cluster-size", Integer(1)) { Apply = ApplyReplicas, IsForQueues = false, IsForStreams = true },
        new("x-max-age", new(StreamAge.Expected, static value => StreamAge.Parse(value.Text) is not null))
        {
            Apply = static (queue, value) => queue with { MaxAge = StreamAge.Parse(value.Text) },
            IsForQueues = false,
            IsForStreams = true,
        },
        new(DeadLetterExchange, Name)
        {
            Apply = static (queue, value) => queue with { DeadLetterExchange = value.Text },
            Merge = Declared,
        },
        new(DeadLetterRoutingKey, Name)
        {
            Apply = static (queue, value) => queue with { DeadLetterRoutingKey = value.Text },
            Merge = Declared,
        },
        new("x-dead-letter-strategy", Choice("at-least-once", "at-most-once"))
        {
            // As in RabbitMQ, a queue that drops its oldest messages does not keep their letters.
            Apply = static (queue, value) =>
                queue with { KeepsUnroutable = value.Text == "at-least-once" && queue.RejectsPublish },
            Merge = Declared,
            Normalize = Ignore("at-least-once"),
        },

        // Every queue is replicated and keeps its messages on disk. Brokers place leaders.
        new("x-queue-mode", Choice("default", "lazy")) { Normalize = Ignore("default", "lazy") },
        new("x-queue-version", Integer(1, 2)),
        new("x-max-in-memory-length", Integer(0)),
        new("x-max-in-memory-bytes", Integer(0)),
        new("x-queue-master-locator", Any),
        new("x-consumer-disconnected-timeout", Any) { IsForStreams = true, IsCompared = false },
        new("x-queue-leader-locator", Choice("balanced", "client-local", "random", "least-leaders", "min-masters"))
        {
            IsForStreams = true,
            Normalize = Ignore("balanced"),
        },
        new("x-stream-max-segment-size-bytes", Integer(0)) { IsForQueues = false, IsForStreams = true },
    ];

    /// <summary>Classic and quorum queues take each other's arguments, as in earlier releases.</summary>
    public static void Validate(FieldTable arguments, string type)
    {
        List<string> given = [];
        foreach (var argument in All.Where(one => one.Rule.Read(arguments, one.Name).Type != default))
        {
            given.Add((type == QueueDefinition.Stream ? argument.IsForStreams : argument.IsForQueues)
                ? argument.Name
                : throw AmqpException.Precondition($"invalid arg '{argument.Name}' for queue type {type}"));
        }

        if (given.Contains(DeadLetterRoutingKey) && !given.Contains(DeadLetterExchange))
        {
            throw AmqpException.Precondition($"invalid arg '{DeadLetterRoutingKey}': it needs '{DeadLetterExchange}'");
        }
    }

    /// <summary>Validates the keys of a policy's definition that change a queue.</summary>
    public static void ValidatePolicy(FieldTable policy)
    {
        DelayedRetry.ValidatePolicy(policy);
        foreach (var argument in All.Where(static argument => argument.Merge is not null))
        {
            argument.Rule.Read(policy, argument.PolicyKey);
        }
    }

    /// <summary>Fails unless a redeclaration repeats the flags and the arguments that RabbitMQ compares.</summary>
    /// <param name="what">Names the queue.</param>
    /// <param name="received">The redeclaration.</param>
    /// <param name="current">The queue.</param>
    /// <param name="hideNames">Removes the names that the client may not see.</param>
    public static void RequireEquivalent(
        string what,
        QueueDefinition received,
        QueueDefinition current,
        Func<QueueDefinition, QueueDefinition> hideNames)
    {
        // RabbitMQ makes every exclusive queue transient.
        if (received.Durable != current.Durable && !current.Exclusive)
        {
            throw Inequivalent("durable", TextOf(received.Durable), TextOf(current.Durable));
        }

        if (received.AutoDelete != current.AutoDelete)
        {
            throw Inequivalent("auto_delete", TextOf(received.AutoDelete), TextOf(current.AutoDelete));
        }

        var (given, kept) = (received.DeclaredArguments(), current.DeclaredArguments());
        if (All.FirstOrDefault(one => one.IsCompared && one.TextIn(given) != one.TextIn(kept)) is { } other)
        {
            throw Inequivalent(other.Name, other.TextIn(given), other.TextIn(hideNames(current).DeclaredArguments()));
        }

        static string TextOf(bool flag) => flag ? "true" : "false";

        static string Quote(string? text) => text is null ? "none" : $"'{text}'";

        AmqpException Inequivalent(string name, string? one, string? another) => AmqpException.Precondition(
            $"inequivalent arg '{name}' for {what}: received {Quote(one)} but current is {Quote(another)}");
    }

    /// <summary>RabbitMQ's quorum queues take <c>reject-publish-dlx</c> for <c>drop-head</c>.</summary>
    private static QueueDefinition ApplyOverflow(QueueDefinition queue, Field value)
    {
        var deadLetters = value.Text == "reject-publish-dlx" && queue.Type != QueueDefinition.Quorum;
        return queue with
        {
            RejectsPublish = deadLetters || value.Text == "reject-publish",
            DeadLettersRejected = deadLetters,
        };
    }

    /// <summary>No policy sets it, so it needs no reset.</summary>
    private static QueueDefinition ApplyReplicas(QueueDefinition queue, Field value) =>
        value.Integer is { } count ? queue with { Replicas = (int)Math.Min(count, ReplicasMax) } : queue;

    /// <summary>Values that count as no value, because releases accepted a redeclaration without them.</summary>
    private static Func<string?, string?> Ignore(params string[] values) => text => values.Contains(text) ? null : text;

    private static Field Declared(QueueDefinition queue, Field declared, Field policy) => declared;

    /// <summary>The stricter limit. A negative one is no limit.</summary>
    private static Field Lower(QueueDefinition queue, Field declared, Field policy) =>
        declared.Integer is not >= 0 || (policy.Integer >= 0 && policy.Integer < declared.Integer) ? policy : declared;
}
