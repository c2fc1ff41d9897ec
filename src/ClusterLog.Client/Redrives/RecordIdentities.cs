using System.Collections.Concurrent;
using ClusterLog.Client.Metadata;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Links;
using ClusterLog.Protocol.Messages;

namespace ClusterLog.Client.Redrives;

/// <summary>
/// The ids by which an inbox recognizes records. Redrives, restores and failovers keep them. Thread safe.
/// </summary>
internal sealed class RecordIdentities
{
    /// <summary>
    /// Repeats the id as <c>TOPIC/ID</c>, because compacted topics and redriven copies keep only headers. The topic
    /// shows when an application has copied the header to a record for another topic. Outboxes and redrives write it.
    /// </summary>
    public const string Header = "clusterlog.outbox.id";

    /// <summary>At this many topics, all are looked up again.</summary>
    private const int TopicsMax = 10_000;

    private readonly ConcurrentDictionary<Guid, TopicLineage?> _lineages = new();

    /// <summary>The message id, else the header's copy of the id, else one made from the record's position.</summary>
    public ValueTask<string> GetAsync(ClusterAccess access, ConsumedRecord record, CancellationToken cancellationToken)
    {
        if (record.MessageId is { } id)
        {
            return new(id);
        }

        var prefix = record.Topic + "/";
        return record.GetHeader(Header) is { } copy && copy.StartsWith(prefix, StringComparison.Ordinal)
            ? new(copy[prefix.Length..])
            : GetOfPositionAsync(access, record, cancellationToken);
    }

    /// <summary>The id has the timestamp, because a recovery can reuse offsets.</summary>
    public async ValueTask<string> GetOfPositionAsync(
        ClusterAccess access, ConsumedRecord record, CancellationToken cancellationToken)
    {
        if (!_lineages.TryGetValue(record.TopicId, out var lineage))
        {
            var topic = await DescribeAsync(access, record, cancellationToken).ConfigureAwait(false);
            lineage = topic?.Lineage;
            if (_lineages.Count >= TopicsMax)
            {
                _lineages.Clear();
            }

            // A mirror's lineage changes with its promotion.
            if (string.IsNullOrEmpty(topic?.MirrorOf))
            {
                _lineages[record.TopicId] = lineage;
            }
        }

        var partition = record.Partition.Partition;
        var generation = lineage?.GenerationOf(partition, record.Offset.Value) ?? 0;
        var id = FormattableString.Invariant(
            $"@{lineage?.TopicId ?? record.TopicId}/{partition}/{record.Offset.Value}/{record.Timestamp.UtcTicks}");
        return generation == 0 ? id : FormattableString.Invariant($"{id}/{generation}");
    }

    private static async Task<DescribedSourceTopic?> DescribeAsync(
        ClusterAccess access, ConsumedRecord record, CancellationToken cancellationToken)
    {
        var request = new DescribeSourceRequest([], [record.Topic], [], WithSettings: false);
        try
        {
            var response = await access.RetryAsync(
                token => access.CallAnyOnceAsync<DescribeSourceRequest, DescribeSourceResponse>(request, token),
                cancellationToken).ConfigureAwait(false);
            return response.Topics.FirstOrDefault(topic => topic.Id == record.TopicId);
        }
        catch (ClusterLogException error) when (error.Code is ErrorCode.UnknownApi or ErrorCode.UnsupportedVersion)
        {
            // A broker without this API stores no lineage either.
            return null;
        }
    }
}
