namespace ClusterLog.Amqp.Model;

/// <summary>
/// RabbitMQ 4.3's delayed retry: how long a requeued message waits. The rules are those of <c>should_delay</c> in
/// rabbit_fifo. A message has <i>failed</i> after basic.reject or the loss of its channel, and is <i>returned</i> by
/// basic.nack or basic.recover.
/// </summary>
internal readonly record struct DelayedRetry(bool DelaysFailed, bool DelaysReturned, long MinMs, long MaxMs)
{
    public const string TypeArgument = "x-delayed-retry-type";
    public const string MinArgument = "x-delayed-retry-min";
    public const string MaxArgument = "x-delayed-retry-max";

    /// <summary>The longest backoff of a subscription: 12 hours.</summary>
    public const long DelayMsMax = 43_200_000;

    /// <summary>Null if it is off. As in RabbitMQ, so it is with an unknown type or without a minimum.</summary>
    public static DelayedRetry? Of(string? type, long? minMs, long? maxMs)
    {
        if (type is not ("all" or "failed" or "returned") || minMs is not > 0)
        {
            return null;
        }

        var longest = Math.Min(maxMs > 0 ? maxMs.Value : minMs.Value, DelayMsMax);
        return new(type != "returned", type != "failed", Math.Min(minMs.Value, longest), longest);
    }

    /// <summary>RabbitMQ validates the keys of a policy, although it takes any value in a declaration.</summary>
    public static void ValidatePolicy(FieldTable policy)
    {
        var type = ArgumentRule.Choice("all", "failed", "returned", "disabled").Read(policy, "delayed-retry-type").Text;
        var minMs = ArgumentRule.Integer(1, DelayMsMax).Read(policy, "delayed-retry-min").Integer;
        var maxMs = ArgumentRule.Integer(1).Read(policy, "delayed-retry-max").Integer;
        if (type is not (null or "disabled") && minMs is null)
        {
            throw AmqpException.Precondition($"delayed-retry-min is required when delayed-retry-type is {type}");
        }

        if (maxMs < minMs)
        {
            throw AmqpException.Precondition(
                $"delayed-retry-max ({maxMs}) must not be smaller than delayed-retry-min ({minMs})");
        }
    }

    /// <summary>The delay of a requeued message. It grows by the minimum with each failure.</summary>
    /// <param name="hasFailed">Whether this delivery has failed, or is returned.</param>
    /// <param name="earlierFailures">The failures before this delivery.</param>
    public int DelayMs(bool hasFailed, int earlierFailures)
    {
        var isDelayed = hasFailed ? DelaysFailed : DelaysReturned;
        if (!isDelayed)
        {
            return 0;
        }

        var failures = hasFailed ? earlierFailures + 1L : Math.Max(1, earlierFailures);
        return (int)Math.Min(MinMs * failures, MaxMs);
    }
}
