using System.Collections.Concurrent;
using ClusterLog.Client.Metadata;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Links;
using ClusterLog.Protocol.Messages;

namespace ClusterLog.Client.FrontEnds;

/// <summary>An inbox's ids for records without a message id, which a restore or failover keeps. Thread safe.</summary>
internal sealed class PositionIds
{
    /// <summary>At this many topics, all are looked up again.</summary>
    private const int TopicsMax = 10_000;

    private readonly ConcurrentDictionary<Guid, TopicLineage?> _lineages = new();

    /// <summary>The id has the timestamp, because a recovery can reuse offsets.</summary>
    public async ValueTask<string> GetAsync(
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
