using ClusterLog.Amqp.Model;

namespace ClusterLog.Amqp.Topology;

/// <summary>An existing queue. Its id differs from that of every earlier queue of the same name.</summary>
internal sealed record Queue(string Name, string Subscription, string Topic, long Id, QueueDefinition Definition)
{
    /// <summary>The pseudo-queue of direct reply-to, and the prefix of the temporary queues behind it.</summary>
    public const string ReplyTo = "amq.rabbitmq.reply-to";

    /// <summary>Whether it is behind direct reply-to. Whoever knows its name can send replies to it.</summary>
    public bool IsForReplies => Name.StartsWith(ReplyTo, StringComparison.Ordinal);

    /// <summary>In the route of a message: the delay of this queue's copy, in milliseconds.</summary>
    public long DelayMs { get; init; }

    /// <summary>
    /// Set if it is where a delayed-message exchange of this name holds a message: the message's further routing keys.
    /// </summary>
    public IReadOnlyList<string>? DelayedKeys { get; init; }
}
