using ClusterLog.Client.Metadata;
using ClusterLog.Protocol.Messages;

namespace ClusterLog.Client.Managing;

/// <summary>Counts the records and bytes of many topics, with one request per leader and 1,000 partitions.</summary>
internal static class TopicMeter
{
    /// <summary>For more topics, the metadata of all is requested.</summary>
    private const int NamedMax = 100;

    /// <summary>A leader that hangs must not hold up a listing until the request timeout.</summary>
    private static readonly TimeSpan WaitMax = TimeSpan.FromSeconds(5);

    /// <summary>Null if any part is unknown, because a partial sum would look like the whole.</summary>
    public static long? Total<T>(IEnumerable<T> parts, Func<T, long?> select) =>
        parts.Aggregate((long?)0, (sum, part) => sum + select(part));

    public static async Task<IReadOnlyList<TopicSummary>> MeasureAsync(
        ClusterAccess access, IReadOnlyList<TopicSummary> topics, CancellationToken cancellationToken)
    {
        using var timeout = new CancellationTokenSource(WaitMax, access.Time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
        try
        {
            var found = await AskLeadersAsync(access, topics, either.Token).ConfigureAwait(false);
            var byTopic = found.ToLookup(static one => one.Asked.Topic, static one => one.Listed);
            return
            [
                .. topics.Select(topic => topic with
                {
                    Records = Total(byTopic[topic.Name], static one => one?.Records),
                    LocalBytes = Total(byTopic[topic.Name], static one => one?.LocalBytes),
                    TieredBytes = Total(byTopic[topic.Name], static one => one?.TieredBytes),
                }),
            ];
        }
        catch (Exception error) when (error is OperationCanceledException or ClusterLogException { IsTransient: true })
        {
            // The figures stay null, which says that they are unknown.
            cancellationToken.ThrowIfCancellationRequested();
            return topics;
        }
    }

    private static async Task<IReadOnlyList<FoundOffset>> AskLeadersAsync(
        ClusterAccess access, IReadOnlyList<TopicSummary> topics, CancellationToken cancellationToken)
    {
        // A snapshot of its own, so that the client does not start to follow every topic.
        var request = new MetadataRequest(topics.Count > NamedMax ? null : [.. topics.Select(static one => one.Name)]);
        var leaders = await access.CallAnyOnceAsync<MetadataRequest, MetadataResponse>(request, cancellationToken)
            .ConfigureAwait(false);
        var positions =
            from topic in topics
            from partition in Enumerable.Range(0, topic.PartitionCount)
            select new ListOffsetsPartition(topic.Name, partition, OffsetLookup.Latest)
            {
                CountFrom = 0,
                WithSize = true,
                AllowsStale = true,
            };
        return await new OffsetLookup(access)
            .FindEachAsync(ClusterSnapshot.Empty.With(leaders), positions, cancellationToken).ConfigureAwait(false);
    }
}
