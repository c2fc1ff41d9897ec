using ClusterLog.Client.Metadata;
using ClusterLog.Client.Records;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Messages;

namespace ClusterLog.Client.Managing;

/// <summary>One call of <see cref="Admin.TrimTopicAsync"/>. Offsets are resolved first, so a retry never deletes newer records.</summary>
internal sealed class TopicTrim(ClusterAccess access, string topic, StartPosition before, int? partition)
{
    public async Task<IReadOnlyList<PartitionOffset>> RunAsync(CancellationToken cancellationToken)
    {
        var found = await access.RetryAsync(
            async token => await access.Metadata.GetCurrentTopicAsync(topic, token).ConfigureAwait(false), cancellationToken).ConfigureAwait(false);
        try
        {
            var stored = await FindHighWatermarksAsync(found, cancellationToken).ConfigureAwait(false);
            var starts = await access.RetryAsync(token => ResolveAsync(found, stored, token), cancellationToken)
                .ConfigureAwait(false);
            return await Task.WhenAll(starts.Select(start => TrimAsync(start, cancellationToken))).ConfigureAwait(false);
        }
        catch (ClusterLogException error) when (error.Code == ErrorCode.InvalidTopicName)
        {
            // The topic exists, so its name is valid.
            throw new ClusterLogException(error.Code, $"Topic '{topic}' is internal and cannot be trimmed.");
        }
    }

    /// <summary>Unlike the latest offsets, these count the records behind open transactions.</summary>
    private async Task<ILookup<int, long>> FindHighWatermarksAsync(
        MetadataTopic found, CancellationToken cancellationToken)
    {
        var described = await Task.WhenAll(found.Partitions
            .Where(one => (partition ?? one.Partition) == one.Partition)
            .DistinctBy(static one => one.LeaderId)
            .Select(one => access.AskLeaderAsync<DescribeTopicRequest, DescribeTopicResponse>(
                new(topic, one.Partition), new(topic), cancellationToken))).ConfigureAwait(false);
        return described.SelectMany(static one => one.Partitions)
            .ToLookup(static one => one.Partition, static one => one.LatestOffset);
    }

    private async Task<IEnumerable<OffsetToCommit>> ResolveAsync(
        MetadataTopic found, ILookup<int, long> stored, CancellationToken cancellationToken)
    {
        var ends = await PlaceAsync(StartPosition.Latest).ConfigureAwait(false);
        var places = before.Kind is StartPositionKind.Offset or StartPositionKind.Latest
            ? ends
            : await PlaceAsync(before).ConfigureAwait(false);
        foreach (var (place, end) in places.Zip(ends))
        {
            var reachesEnd = before.Kind == StartPositionKind.Offset
                ? before.Value > end.Offset
                : before.Kind != StartPositionKind.Earliest && place.Offset >= end.Offset;
            if (reachesEnd && stored[end.Partition].Any(highWatermark => highWatermark > end.Offset))
            {
                throw OpenTransaction(end);
            }
        }

        switch (before.Kind)
        {
            case StartPositionKind.Latest:
                return places;
            case StartPositionKind.Offset:
                foreach (var end in places.Where(end => end.Offset < before.Value))
                {
                    throw new ClusterLogException(
                        ErrorCode.OffsetOutOfRange, $"{topic}/{end.Partition} ends at offset {end.Offset}, before {before.Value}. Nothing was deleted.");
                }

                return places.Select(end => end with { Offset = before.Value });
            default:
                // Delayed work can lie below the earliest offset. It stays unless a readable record is older than the time.
                var earliest = await PlaceAsync(StartPosition.Earliest).ConfigureAwait(false);
                return places.Zip(earliest, static (place, first) => place.Offset > first.Offset ? place : place with { Offset = 0 });
        }

        Task<OffsetToCommit[]> PlaceAsync(StartPosition position) => new OffsetPlanner(access).PlaceAsync(
            [
                .. (partition is { } only ? [only] : Enumerable.Range(0, found.Partitions.Count))
                    .Select(number => new GroupPosition(new TopicPartition(topic, number), position) { TopicId = found.TopicId }),
            ],
            cancellationToken);
    }

    // Transient, so that the trim waits for the transaction.
    private ClusterLogException OpenTransaction(OffsetToCommit end) => new(
        ErrorCode.OffsetOutOfRange,
        $"{topic}/{end.Partition} has an open transaction at offset {end.Offset}, so the records from there on cannot "
        + "be deleted yet. Nothing was deleted.")
    {
        IsTransient = true,
    };

    private async Task<PartitionOffset> TrimAsync(OffsetToCommit start, CancellationToken cancellationToken)
    {
        var id = new TopicPartition(topic, start.Partition);
        var request = new TrimPartitionRequest(topic, start.Partition, access.BrokerTimeoutMs, start.Offset) { TopicId = start.TopicId };
        var response = await access.AskLeaderAsync<TrimPartitionRequest, TrimPartitionResponse>(id, request, cancellationToken).ConfigureAwait(false);
        return new PartitionOffset(id, new Offset(response.LogStart), null);
    }
}
