using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.State.Partitions;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Messages;
using ClusterLog.Protocol.Security;
using ClusterLog.Replication.Shards;

namespace ClusterLog.Broker.Services.Fetching;

/// <summary>
/// Finds offsets: the earliest, the latest, and the first record at or after a time. Linearizable, unless the caller
/// allows a stale answer.
/// </summary>
internal sealed class OffsetService(ClientServices services)
{
    private const long Latest = -1;
    private const long NoneFound = -1;

    private readonly OffsetSearch _search = new(services);

    public Task<ListedOffset[]> ListAsync(ServiceRequest request, IReadOnlyList<ListOffsetsPartition> partitions) =>
        // Side by side: they wait for the same round trip to a majority.
        Task.WhenAll(partitions.Select(wanted => FindAsync(request, wanted, findsNewest: false)));

    /// <summary>Finds the first of the records with the highest timestamp.</summary>
    public Task<ListedOffset> FindNewestAsync(ServiceRequest request, string topic, int partition) =>
        FindAsync(request, new(topic, partition, 0), findsNewest: true);

    /// <summary>Finds a boundary between the disk and the object store. The wanted timestamp is ignored.</summary>
    public async Task<ListedOffset> FindInTiersAsync(
        ServiceRequest request, ListOffsetsPartition wanted, Func<TierOffsets, long?> select)
    {
        // Authorizes, and confirms that this broker leads.
        var latest = await FindAsync(request, wanted with { Timestamp = Latest }, findsNewest: false);
        if (latest.Error != ErrorCode.None)
        {
            return latest;
        }

        var group = services.FindPartition(new(wanted.Topic, wanted.Partition, wanted.TopicId)).Group;
        var tiers = await services.Shards.AskAsync(group, shard =>
            shard.Find(group) is { IsReadyToServe: true, Machine: Partition led } ? TierOffsets.Of(led) : null);
        return tiers is null
            ? Answer(wanted, ErrorCode.NotLeader, NoneFound, NoneFound)
            : Answer(wanted, ErrorCode.None, select(tiers) ?? NoneFound, NoneFound);
    }

    private async Task<ListedOffset> FindAsync(ServiceRequest request, ListOffsetsPartition wanted, bool findsNewest)
    {
        if (request.Access.Refuse(AclResourceType.Topic, wanted.Topic, AclOperation.Describe) is { } refusal)
        {
            return Answer(wanted, refusal.Code, NoneFound, NoneFound);
        }

        if (services.Metadata.Snapshot.FindPartition(wanted.Topic, wanted.Partition, wanted.TopicId) is not { } partition)
        {
            return Answer(wanted, services.Metadata.UnknownPartition(wanted.Topic, wanted.Partition, wanted.TopicId).Code, NoneFound, NoneFound);
        }

        if (wanted is { AllowsStale: true, Timestamp: Latest })
        {
            return await ReadStaleAsync(partition, wanted, request.ReadsUncommitted);
        }

        // Also before a search: a deposed leader's "no such record" would make the caller skip or trim newer ones.
        var isUncommitted = request.ReadsUncommitted || wanted is { IncludesOpen: true, Timestamp: Latest };
        var (code, latest) = await LeaderRead.ReadLatestAsync(services, partition, isUncommitted);
        var found = code != ErrorCode.None || wanted.Timestamp == Latest
            ? Answer(wanted, code, latest, NoneFound)
            : await _search.SearchAsync(partition, wanted, isUncommitted);
        if (wanted.CountFrom is { } from && found is { Error: ErrorCode.None, Offset: not NoneFound })
        {
            var first = wanted.Timestamp == Latest ? from : Math.Max(from, found.Offset);
            return await services.Shards.AskAsync(partition.Group, shard =>
                FindLed(shard, partition) is { } led ? Measure(led, wanted, found, first, latest) : found);
        }

        return findsNewest ? await SearchNewestAsync(request, partition, found) : found;
    }

    private Task<ListedOffset> ReadStaleAsync(PartitionInfo info, ListOffsetsPartition wanted, bool isUncommitted) =>
        services.Shards.AskAsync(info.Group, shard =>
        {
            if (FindLed(shard, info) is not { } led)
            {
                return Answer(wanted, ErrorCode.NotLeader, NoneFound, NoneFound);
            }

            var end = LatestOffsetWork.EndOf(led, isUncommitted);
            var found = Answer(wanted, ErrorCode.None, end, NoneFound);
            return wanted.CountFrom is { } from ? Measure(led, wanted, found, from, end) : found;
        });

    private static Partition? FindLed(Shard shard, PartitionInfo info) =>
        shard.Find(info.Group) is { IsReadyToServe: true, Machine: Partition partition } ? partition : null;

    /// <summary>Adds the record count, and the size if it is wanted. On the shard's thread; does no I/O.</summary>
    private static ListedOffset Measure(
        Partition partition, ListOffsetsPartition wanted, ListedOffset found, long first, long end) => found with
        {
            Records = partition.Records.Count(Math.Max(first, partition.FirstOffset), end),
            LocalBytes = wanted.WithSize ? partition.Replica.Log.DiskBytes : null,
            TieredBytes = wanted.WithSize ? partition.Remote?.BytesWithin(0, long.MaxValue) ?? 0 : null,
        };

    /// <summary>A binary search over timestamps, with at most 64 index lookups.</summary>
    private async Task<ListedOffset> SearchNewestAsync(
        ServiceRequest request, PartitionInfo partition, ListedOffset best)
    {
        for (var high = long.MaxValue; best.Offset >= 0 && best.Timestamp < high;)
        {
            request.Caller.Closed.ThrowIfCancellationRequested();
            var middle = high - ((high - best.Timestamp) / 2);
            var found = await _search.SearchAsync(
                partition, new(best.Topic, best.Partition, middle), request.ReadsUncommitted);
            var isNone = found is { Error: ErrorCode.None, Offset: NoneFound };
            (best, high) = isNone ? (best, middle - 1) : (found, high);
        }

        return best;
    }

    private static ListedOffset Answer(ListOffsetsPartition wanted, ErrorCode code, long offset, long timestamp) =>
        new(wanted.Topic, wanted.Partition, code, offset, timestamp);
}
