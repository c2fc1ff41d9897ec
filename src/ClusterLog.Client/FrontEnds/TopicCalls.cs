using ClusterLog.Client.Metadata;
using ClusterLog.Client.Records;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Catalog;
using ClusterLog.Protocol.Messages;

namespace ClusterLog.Client.FrontEnds;

/// <summary>What a front end needs to know about topics, beyond the public API.</summary>
internal static class TopicCalls
{
    /// <inheritdoc cref="ClusterAccess.RetryAsync"/>
    public static Task<T> RetryAsync<T>(
        this ClusterLogClient client, Func<CancellationToken, Task<T>> attempt, CancellationToken cancellationToken) =>
        client.Access.RetryAsync(attempt, cancellationToken);

    /// <summary>Changes a queue's settings and catalog entries in one commit. Needs feature level 24.</summary>
    public static Task AlterQueueAsync(
        this ClusterLogClient client,
        string queue,
        IReadOnlyDictionary<string, string> settings,
        IReadOnlyList<CatalogChange> changes,
        CancellationToken cancellationToken)
    {
        var access = client.Access;
        var request = new AlterSubscriptionRequest(queue, [.. settings], access.BrokerTimeoutMs) { Changes = changes };
        return access.RetryAsync(
            token => access.CallAnyOnceAsync<AlterSubscriptionRequest, AlterSubscriptionResponse>(request, token),
            cancellationToken);
    }

    /// <summary>The cluster's unique id; 0 before the client has fetched metadata.</summary>
    public static long GetClusterId(this ClusterLogClient client) => client.Access.Metadata.ClusterUniqueId;

    /// <summary>A topic's partitions in random order, so that a backlog in one cannot starve the others.</summary>
    public static async Task<int[]> GetShuffledPartitionsAsync(
        this ClusterLogClient client, string topic, CancellationToken cancellationToken)
    {
        var found = await client.Access.Metadata.GetTopicAsync(topic, cancellationToken).ConfigureAwait(false);
        return [.. Enumerable.Range(0, found.Partitions.Count).OrderBy(_ => client.Access.Backoff.NextDouble())];
    }

    /// <summary>Fails unless the topic exists. Uses the cached metadata.</summary>
    public static Task RequireTopicAsync(
        this ClusterLogClient client, string topic, CancellationToken cancellationToken) =>
        client.Access.Metadata.GetTopicAsync(topic, cancellationToken);

    /// <summary>A topic's current id and size. Fails if it was recreated since it had the expected id.</summary>
    public static async Task<(Guid Id, int Partitions)> GetTopicAsync(
        this ClusterLogClient client, string topic, Guid expectedId, CancellationToken cancellationToken)
    {
        var found = await client.Access.Metadata.GetCurrentTopicAsync(topic, cancellationToken).ConfigureAwait(false);
        TopicIds.RequireSame(topic, expectedId, found.TopicId);
        return (found.TopicId, found.Partitions.Count);
    }

    /// <summary>
    /// Refreshes the metadata unless the client knows the topic with this id, and not an earlier one of the same name.
    /// Returns whether it does afterwards.
    /// </summary>
    public static async Task<bool> TryFollowTopicAsync(
        this ClusterLogClient client, string topic, Guid id, CancellationToken cancellationToken)
    {
        var metadata = client.Access.Metadata;
        metadata.Watch(topic);
        if (metadata.Current.FindTopicId(topic) == id)
        {
            return true;
        }

        var refreshed = await metadata.RefreshAsync().WaitAsync(cancellationToken).ConfigureAwait(false);
        return refreshed.FindTopic(topic)?.Error == ErrorCode.AccessDenied
            ? throw new ClusterLogException(ErrorCode.AccessDenied, $"The user needs Describe on topic '{topic}'.")
            : refreshed.FindTopicId(topic) == id;
    }

    /// <summary>Refreshes the metadata if the client knows a topic of this name with another id.</summary>
    public static Task RefreshIfRecreatedAsync(
        this ClusterLogClient client, string topic, Guid? id, CancellationToken cancellationToken) =>
        client.Access.Metadata.Current.FindTopic(topic) is { } known && known.TopicId != id
            ? client.Access.Metadata.RefreshAsync().WaitAsync(cancellationToken)
            : Task.CompletedTask;

    /// <summary>Refreshes the metadata if the client knows fewer partitions than its host does.</summary>
    public static Task RefreshIfGrownAsync(
        this ClusterLogClient client, string topic, int partitions, CancellationToken cancellationToken) =>
        client.Access.Metadata.Current.FindTopic(topic)?.Partitions.Count < partitions
            ? client.Access.Metadata.RefreshAsync().WaitAsync(cancellationToken)
            : Task.CompletedTask;

    /// <summary>Stops following a deleted topic.</summary>
    public static void ForgetTopic(this ClusterLogClient client, string topic) => client.Access.Metadata.Unwatch(topic);

    /// <summary>Asks a partition's leader once whether the caller may read now, with an empty fetch.</summary>
    public static async Task<bool> MayReadAsync(
        this ClusterLogClient client, TopicPartition partition, CancellationToken cancellationToken)
    {
        var request = new FetchRequest(0, 1, 1, [new(partition.Topic, partition.Partition, long.MaxValue, 1)]);
        var answer = await LeaderCall
            .AskOnceAsync<FetchRequest, FetchResponse>(client.Access, partition, request, cancellationToken)
            .ConfigureAwait(false);
        return answer.Partitions is not [{ Error: ErrorCode.AccessDenied }];
    }

    /// <summary>The offsets at which a read from this position starts, in the order of the partitions.</summary>
    /// <remarks>
    /// Shorter partitions start at their end. An offset past the end of all stays, for the read to refuse.
    /// </remarks>
    public static async Task<List<long>> FindOffsetsAsync(
        this ClusterLogClient client,
        string topic,
        int[] partitions,
        StartPosition from,
        CancellationToken cancellationToken)
    {
        if (from.Kind == StartPositionKind.Offset)
        {
            var latest = await FindAsync(OffsetLookup.Latest).ConfigureAwait(false);
            var isReached = latest.Values.Any(end => end.Offset >= from.Value);
            return [.. partitions.Select(one => isReached ? Math.Min(from.Value, latest[one].Offset) : from.Value)];
        }

        // The ends first, so that a record that arrives between the lookups is not skipped.
        var ends = from.Kind == StartPositionKind.Timestamp
            ? await FindAsync(OffsetLookup.Latest).ConfigureAwait(false)
            : null;
        var starts = await FindAsync(OffsetLookup.ToTimestamp(from)).ConfigureAwait(false);
        return [.. partitions.Select(one => (starts[one].Offset < 0 ? ends! : starts)[one].Offset)];

        Task<IReadOnlyDictionary<int, ListedOffset>> FindAsync(long timestamp) => client.RetryAsync(
            token => new OffsetLookup(client.Access).FindAsync(topic, partitions, timestamp, token), cancellationToken);
    }
}
