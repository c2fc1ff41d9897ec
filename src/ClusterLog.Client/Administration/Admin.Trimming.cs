using ClusterLog.Client.Managing;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Messages;

namespace ClusterLog.Client;

/// <content>Deleting records.</content>
public sealed partial class Admin
{
    /// <summary>
    /// Deletes a topic, but lets its subscriptions finish their records. They then read a read-only topic named
    /// <c>NAME._deleted-N</c>, which is deleted with the last of them. A new topic of the old name does not feed them.
    /// </summary>
    /// <remarks>
    /// The queue that was created with the topic is deleted. Running workers fail, and can be started again.
    /// </remarks>
    /// <exception cref="ClusterLogException">
    /// <see cref="ErrorCode.UnknownTopic"/>; <see cref="ErrorCode.FeatureLevelTooLow"/>: some brokers are too old.
    /// </exception>
    public Task RetireTopicAsync(string name, CancellationToken cancellationToken = default)
    {
        ArgumentException.ThrowIfNullOrEmpty(name);
        var call = new PinnedTopicCall<RetireTopicRequest, RetireTopicResponse>(
            _access, name, id => new(name, id, _access.BrokerTimeoutMs));
        return ChangeAsync(call.AttemptAsync, ErrorCode.UnknownTopic, cancellationToken);
    }

    /// <summary>
    /// Deletes the records before a position, including unfinished and delayed work. Offsets are not reused, and message ids still count.
    /// Partitions are trimmed independently: after a failure, some may be trimmed already.
    /// </summary>
    /// <param name="topic">The topic's name.</param>
    /// <param name="before">The first record to keep. A time selects the first record with that timestamp or a later one.</param>
    /// <param name="partition">The partition to trim; null for all.</param>
    /// <param name="cancellationToken">Ends the wait; records may still be deleted.</param>
    /// <returns>The earliest offset of each partition afterwards.</returns>
    /// <exception cref="ClusterLogException">
    /// <see cref="ErrorCode.OffsetOutOfRange"/>: the offset is past the end of a partition, and nothing was deleted;
    /// <see cref="ErrorCode.UnknownApi"/>: a partition's leader is too old to trim.
    /// </exception>
    public Task<IReadOnlyList<PartitionOffset>> TrimTopicAsync(
        string topic, StartPosition before, int? partition = null, CancellationToken cancellationToken = default)
    {
        ArgumentException.ThrowIfNullOrEmpty(topic);
        return new TopicTrim(_access, topic, before, partition).RunAsync(cancellationToken);
    }

    /// <summary>Deletes all records that a topic has now, and keeps the topic: a trim before <see cref="StartPosition.Latest"/>.</summary>
    /// <inheritdoc cref="TrimTopicAsync"/>
    public Task<IReadOnlyList<PartitionOffset>> PurgeTopicAsync(
        string topic, int? partition = null, CancellationToken cancellationToken = default) =>
        TrimTopicAsync(topic, StartPosition.Latest, partition, cancellationToken);
}
