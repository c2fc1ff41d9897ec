using ClusterLog.Broker.Services.Fetching;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.State.Partitions;
using ClusterLog.Broker.State.Queues;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Security;
using ClusterLog.Replication.Foundation;
using ClusterLog.Replication.Shards;

namespace ClusterLog.Broker.Services.Logs;

/// <summary>Hides records by id, and trims a partition by length or id.</summary>
internal sealed class LogChangeService(ClientServices services)
{
    /// <summary>Returns how many records were visible before.</summary>
    public async Task<int> HideAsync(ServiceRequest request, PartitionKey key, IReadOnlyList<RecordId> ids)
    {
        var address = Begin(request, key, $"hide records of partition {key.Partition}");
        if (ids.Count > LogReadService.CountMax)
        {
            throw new BrokerException(
                ErrorCode.InvalidArgument, $"Expected at most {LogReadService.CountMax} ids; found {ids.Count}.");
        }

        if (WriteCheck.RefuseProgress(services.Shards.Services, address, services.Options.BrokerId) is { } refusal)
        {
            throw refusal;
        }

        var view = await LogView.OpenAsync(request, address, ids.Count == 0 ? -1 : ids.Max(static id => id.Offset));
        await RequireStableAsync(view, ids);
        var found = await FindVisibleAsync(request, view, [.. ids]);
        return (int)await ChangeAsync(address, (partition, proposal) =>
        {
            if (found.Count > 0)
            {
                partition.Ids!.ProposeHide(proposal, found);
            }

            return found.Count > 0;
        });
    }

    /// <summary>Returns how many visible records it has deleted.</summary>
    public async Task<long> TrimAsync(
        ServiceRequest request, PartitionKey key, long lengthMax, RecordId minId, bool isApproximate, long limit)
    {
        var how = minId == RecordId.Min ? $"to {lengthMax} records" : "by record id";
        var address = Begin(request, key, $"trim partition {key.Partition} {how}");
        var view = await LogView.OpenAsync(request, address);
        var before = Math.Min(view.End, await new IdSearch(services, address).FindOffsetAsync(minId));
        await new TrimOrder(services).RequireAsync(address, view.End, request.Caller.Closed);
        return await ChangeAsync(address, (partition, proposal) =>
        {
            var start = partition.Ids!.Visible.FindStart(new(lengthMax, before, isApproximate, limit));
            var deletes = start > partition.FirstOffset;
            if (deletes)
            {
                partition.ProposeStart(proposal, start);
            }

            return deletes;
        });
    }

    private static PartitionInfo Begin(ServiceRequest request, PartitionKey key, string change)
    {
        var address = LogView.Find(request, key, AclOperation.Delete);

        // Applications do this for every message.
        request.AuditChange($"topic:{key.Topic}", change, countsRepeats: true);
        return address.IsInternal ? throw new BrokerException(ErrorCode.InvalidTopicName, AuditLog.ReadOnly) : address;
    }

    /// <summary>Refuses records that may still become visible. Clients retry until the transaction has ended.</summary>
    private async Task RequireStableAsync(LogView view, IReadOnlyList<RecordId> ids)
    {
        var unstable = ids.Where(id => id.Offset >= view.End && id.Offset < view.HighWatermark).ToList();
        var search = new IdSearch(services, view.Address);
        if (unstable.Count > 0 && await search.AskAsync((_, state) => unstable.Exists(id =>
            state.BoundsAt(id.Offset) is var time && id.Time >= time.Low && id.Time <= time.High)))
        {
            throw new BrokerException(
                ErrorCode.TooManyRequests,
                $"Nothing was hidden, because a transaction is open at offset {view.End} of {view.Address}. "
                + "Try again when it has ended.");
        }
    }

    /// <summary>The ids that visible records have, in ascending order.</summary>
    private async Task<List<RecordId>> FindVisibleAsync(ServiceRequest request, LogView view, HashSet<RecordId> ids)
    {
        var offsets = ids.Select(static id => id.Offset).Where(offset => offset < view.End);
        var wanted = OffsetRanges.Of(offsets.Distinct().Order());
        var ranges = await new IdSearch(services, view.Address).AskAsync((_, state) => state.Visible.Filter(wanted));
        var found = new List<RecordId>();
        while (ranges.Count > 0)
        {
            var scan = new BatchScan(request, view, ranges);
            await foreach (var batch in scan.ReadAsync())
            {
                found.AddRange(scan.FindRecords(batch)
                    .SelectMany(static range => Enumerable.Sequence(range.First, range.End - 1, 1))
                    .Select(offset => new RecordId(batch.Time, offset))
                    .Where(ids.Contains));
            }

            ranges = [.. OffsetRanges.Except(ranges, [(0, scan.Position)])];
        }

        return found;
    }

    /// <param name="propose">Runs on the shard. Returns false if there is nothing to change.</param>
    private Task<long> ChangeAsync(PartitionInfo address, Func<Partition, Proposal, bool> propose)
    {
        var isUnchanged = false;
        return services.AskLeaderAsync<Partition, long>(
            address,
            partition => isUnchanged ? 0 : partition.Ids!.LastCount ?? throw new BrokerException(
                ErrorCode.TooManyHiddenRecords,
                $"{address} has reached its limit of {HiddenOffsets.RangesMax} separate ranges of hidden records, so "
                + "nothing was hidden. Trim it, or hide the records between those ranges."),
            (partition, proposal) =>
            {
                if (partition.Admits(proposal) && !propose(partition, proposal))
                {
                    isUnchanged = true;
                    proposal.Complete();
                }
            });
    }
}
