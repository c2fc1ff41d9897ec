using ClusterLog.Client.Groups;
using ClusterLog.Protocol.Redrives;

namespace ClusterLog.Client;

/// <summary>
/// Dead-letter handlers for <see cref="HandlerOptions.OnFailed"/>, for records that have failed permanently.
/// </summary>
public static class DeadLetters
{
    /// <summary>
    /// Creates a handler that sends failed records to a topic, with their key, value, headers, priority and routing
    /// key. It adds these text headers, replacing those of an earlier failure: <c>clusterlog.failed.reason</c> (the
    /// exception's type and message, truncated to 1,000 characters), <c>clusterlog.failed.topic</c>,
    /// <c>clusterlog.failed.partition</c>, <c>clusterlog.failed.offset</c>, <c>clusterlog.failed.attempts</c> and
    /// <c>clusterlog.failed.exception</c> (the chain of exceptions with their stack traces). A
    /// record counts as processed once its dead letter is delivered. If that fails, the consumer stops with the
    /// exception and the record is redelivered.
    /// </summary>
    /// <remarks>
    /// A dead letter that the topic cannot accept is adapted without data loss: it is split into parts if it is too
    /// large, and given a key and a value if the topic is compacted. See docs/guides/consuming.md#handler-failures
    /// for the headers that mark these changes.
    /// </remarks>
    /// <param name="producer">The producer that sends the dead letters. Dispose it after the consumer.</param>
    /// <param name="topic">
    /// The topic, which must exist. Only letters in <c>GROUP.dead</c> can be listed and redriven; see
    /// <see cref="OfGroup"/>.
    /// </param>
    public static Func<FailedRecord, CancellationToken, Task> To(Producer producer, string topic)
    {
        ArgumentNullException.ThrowIfNull(producer);
        ArgumentException.ThrowIfNullOrEmpty(topic);
        return (failed, cancellationToken) => new LetterSender(producer, topic, failed).SendAsync(cancellationToken);
    }

    /// <summary>
    /// Names a consumer group's dead letters, for the methods of <see cref="Admin"/> and <see cref="RedriveAdmin"/>
    /// that take a subscription's name. The letters are those in the topic <c>GROUP.dead</c>. A redrive delivers them
    /// only to the group's handlers. Needs feature level 38.
    /// </summary>
    /// <param name="group">The group's name.</param>
    public static string OfGroup(string group)
    {
        ArgumentException.ThrowIfNullOrEmpty(group);
        return GroupLetters.SourceOf(group);
    }
}
