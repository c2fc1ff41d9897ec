using ClusterLog.Amqp.Wire;
using static ClusterLog.Amqp.Topology.ArgumentRule;

namespace ClusterLog.Amqp.Topology;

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

    /// <summary>In the order of application. The type is first, because other arguments depend on it.</summary>
    public static IReadOnlyList<QueueArgument> All { get; } =
    [
        new(QueueType, Choice("classic", "quorum", "undefined"))
        {
            // Releases did not store the type, and let a redeclaration switch between classic and quorum.
            Normalize = Ignore("classic", "quorum", "undefined"),
        },
        new("x-message-ttl", Integer(0, QueueDefinition.TtlMsMax))
        {
            Apply = static (queue, value) =>
                queue with { MessageTtl = value.Integer == 0 ? QueueDefinition.ZeroTtlMs : value.Integer },
            Merge = Lower,
            Normalize = static text => text == "0" ? $"{QueueDefinition.ZeroTtlMs}" : text,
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
        },
        new("x-overflow", Choice("drop-head", "reject-publish"))
        {
            Apply = static (queue, value) => queue with { RejectsPublish = value.Text == "reject-publish" },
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
            IsCompared = false,
        },
        new("x-quorum-initial-group-size", Integer(1))
        {
            Apply = static (queue, value) => queue with { Replicas = (int)Math.Min(value.Integer ?? 0, ReplicasMax) },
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

        // Every queue is replicated, keeps its messages on disk and dead-letters at least once. Brokers place leaders.
        new("x-dead-letter-strategy", Choice("at-least-once", "at-most-once")) { Normalize = Ignore("at-least-once") },
        new("x-queue-mode", Choice("default", "lazy")) { Normalize = Ignore("default", "lazy") },
        new("x-queue-version", Integer(1, 2)),
        new("x-max-in-memory-length", Integer(0)),
        new("x-max-in-memory-bytes", Integer(0)),
        new("x-queue-master-locator", Any),
        new("x-queue-leader-locator", Choice("balanced", "client-local", "random", "least-leaders", "min-masters"))
        {
            Normalize = Ignore("balanced"),
        },
    ];

    public static void Validate(FieldTable arguments)
    {
        var given = All.Where(argument => argument.Rule.Read(arguments, argument.Name).Type != default)
            .Select(static argument => argument.Name)
            .ToList();
        if (given.Contains(DeadLetterRoutingKey) && !given.Contains(DeadLetterExchange))
        {
            throw AmqpException.Precondition($"'{DeadLetterRoutingKey}' needs '{DeadLetterExchange}'");
        }
    }

    /// <summary>Validates the keys of a policy's definition that change a queue.</summary>
    public static void ValidatePolicy(FieldTable policy)
    {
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
        string what, QueueDefinition received, QueueDefinition current, Func<QueueDefinition, QueueDefinition> hideNames)
    {
        if (received.Durable != current.Durable)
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

    /// <summary>Values that count as no value, because releases accepted a redeclaration without them.</summary>
    private static Func<string?, string?> Ignore(params string[] values) => text => values.Contains(text) ? null : text;

    private static Field Declared(QueueDefinition queue, Field declared, Field policy) => declared;

    /// <summary>The stricter limit. A negative one is no limit.</summary>
    private static Field Lower(QueueDefinition queue, Field declared, Field policy) =>
        declared.Integer is not >= 0 || (policy.Integer >= 0 && policy.Integer < declared.Integer) ? policy : declared;
}
