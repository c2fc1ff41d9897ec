using ClusterLog.Client.Groups.Handlers;

namespace ClusterLog.Client;

/// <summary>What becomes of records on which a handler has failed for good, for <see cref="HandlerOptions.OnFailed"/>.</summary>
public static class DeadLetters
{
    /// <summary>
    /// Sends such records to a topic, with their key, value, headers, priority and routing key, and says in more headers, all of them
    /// text, what has happened: <c>clusterlog.failed.reason</c> (the exception's type and message, cut after 1,000 characters),
    /// <c>clusterlog.failed.topic</c>, <c>clusterlog.failed.partition</c>, <c>clusterlog.failed.offset</c> and
    /// <c>clusterlog.failed.attempts</c>. A record that has failed before has those of the last time. A record counts as processed once it is delivered there; where that fails, the
    /// consumer ends with the exception, and the record comes again.
    /// </summary>
    /// <remarks>
    /// A letter that the topic cannot take as it is gets adapted without loss: split into parts if it is too large, and given a key and
    /// a value if the topic is compacted. See docs/guides/handler-failures.md for the headers that say so.
    /// </remarks>
    /// <param name="producer">Sends them; to be disposed after the consumer.</param>
    /// <param name="topic">The topic, which must exist.</param>
    public static Func<FailedRecord, CancellationToken, Task> To(Producer producer, string topic)
    {
        ArgumentNullException.ThrowIfNull(producer);
        ArgumentException.ThrowIfNullOrEmpty(topic);
        return (failed, cancellationToken) => new LetterSender(producer, topic, failed).SendAsync(cancellationToken);
    }
}
