namespace ClusterLog.Gateways.Tests.Contract;

/// <summary>What one user does with queues through one protocol, with that protocol's own client.</summary>
internal interface IQueueDriver : IAsyncDisposable
{
    /// <summary>Whether the client can still use a handle after it has released the message.</summary>
    bool KeepsReleasedHandles { get; }

    /// <summary>Whether an ack with an outdated handle fails. SQS documents that it succeeds.</summary>
    bool ReportsOutdatedAcks { get; }

    /// <summary>Whether <see cref="RouteAsync"/> works.</summary>
    bool HasRoutes => true;

    /// <summary>The subscription of a queue that this protocol has created.</summary>
    string SubscriptionOf(string created) => created;

    /// <summary>Creates a queue. Its rejected messages go to the dead-letter queue, which must exist.</summary>
    Task CreateAsync(string queue, string? deadLetterQueue = null);

    Task SendAsync(string queue, string body);

    /// <summary>Waits for at least one message.</summary>
    Task<QueueMessage[]> ReceiveAsync(string queue, int messagesMax);

    /// <summary>Returns whether the protocol reported success.</summary>
    Task<bool> TryAckAsync(QueueMessage message);

    /// <summary>Makes a message ready again at once.</summary>
    Task ReleaseAsync(QueueMessage message);

    /// <summary>Dead-letters the messages, which are all that their queue holds.</summary>
    Task RejectAsync(QueueMessage[] messages);

    /// <summary>The messages in flight are null if the protocol does not report them.</summary>
    Task<(long Ready, long? InFlight)> CountAsync(string queue);

    Task<long> CountDeadLettersAsync(string queue, string deadLetterQueue);

    /// <exception cref="NotSupportedException">The protocol has no redrive.</exception>
    Task RedriveAsync(string queue, string deadLetterQueue);

    /// <summary>Creates an exchange or SNS topic, and routes its messages to a queue.</summary>
    Task RouteAsync(string source, string queue);

    bool IsAccessDenied(Exception error);
}

/// <summary>A received message. Only the driver that received it understands its handle.</summary>
internal sealed record QueueMessage(string Queue, string Body, object Handle);
