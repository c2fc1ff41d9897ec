using ClusterLog.Broker.Services.Fetching;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.State.Partitions;
using ClusterLog.Broker.State.Queues;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Batches;
using ClusterLog.Protocol.Messages;
using ClusterLog.Protocol.Security;
using ClusterLog.Protocol.Tracking;
using ClusterLog.Replication.Foundation;

namespace ClusterLog.Broker.Services.Logs;

/// <summary>One page of a read by ids.</summary>
/// <param name="Offsets">Further bounds, from the previous page.</param>
internal readonly record struct RangeQuery(
    RecordId From, RecordId To, (long First, long End) Offsets, bool IsReverse, int CountMax, int BytesMax);

/// <summary>Reads a partition's records by id or offset, and its length. Reads of records are linearizable.</summary>
internal sealed class LogReadService(ClientServices services)
{
    /// <summary>The most records or offsets in one result.</summary>
    public const int CountMax = 10_000;

    public async Task<(IReadOnlyList<IdentifiedBatch> Batches, long First, long End, long StableOffset)> ReadRangeAsync(
        ServiceRequest request, PartitionKey key, RangeQuery query)
    {
        var address = LogView.Find(request, key, query.CountMax == 0 ? AclOperation.Describe : AclOperation.Read);
        var bytesMax = query.CountMax == 0 ? 0 : BeginRead(request, address, query.BytesMax);
        var view = await LogView.OpenAsync(request, address, query.Offsets.End - 1);
        var search = new IdSearch(services, address);
        var first = Math.Max(query.Offsets.First, await search.FindOffsetAsync(query.From));
        var end = Math.Min(query.Offsets.End, await search.FindOffsetAsync(query.To.Next()));
        first = Math.Clamp(first, view.First, view.End);
        end = Math.Clamp(end, first, view.End);
        while (true)
        {
            var read = new RangeRead(request, view, query.IsReverse, Math.Min(query.CountMax, CountMax), bytesMax);
            var page = await read.ReadAsync(first, end);
            var bytes = page.Batches.Sum(static one => (long)one.Batch.Length);
            if (request.TryReserveLarge(bytes))
            {
                await ChargeAsync(request, address, page.Batches, query.BytesMax);
                return (page.Batches, page.First, page.End, view.End);
            }

            // A thousand reads can wait here, so none may keep its record.
            page.Batches.Clear();
            await request.ReserveLargeAsync(bytes);
        }
    }

    /// <summary>Returns how many of the offsets it has covered, and their visible records.</summary>
    public async Task<(int Count, IReadOnlyList<IdentifiedBatch> Batches)> ReadAtAsync(
        ServiceRequest request, PartitionKey key, IReadOnlyList<long> offsets, int bytesMax)
    {
        var address = LogView.Find(request, key, AclOperation.Read);
        RequireAscending(offsets);
        var pageBytes = BeginRead(request, address, bytesMax);
        var view = await LogView.OpenAsync(request, address, offsets is [.., var last] ? last : -1);
        var wanted = OffsetRanges.Of(offsets.Where(offset => offset < view.End));
        var ranges = await new IdSearch(services, address).AskAsync((_, ids) => ids.Visible.Filter(wanted));
        var read = await RecordSelection.ReadAsync(new(request, view, ranges), CountMax, pageBytes, needsOne: true);
        await ChargeAsync(request, address, read.Batches, bytesMax);
        return (offsets.Count(offset => offset < read.Next), read.Batches);
    }

    /// <summary>The times of the ids of the first offsets; 0 for one that is not readable.</summary>
    public async Task<long[]> FindTimesAsync(ServiceRequest request, PartitionKey key, IReadOnlyList<long> offsets)
    {
        var address = LogView.Find(request, key, AclOperation.Describe);
        RequireAscending(offsets);

        // Ids never change, so only an offset beyond the end needs a confirmed leader.
        var view = await LogView.TrackAsync(services, address);
        view = offsets is [.., var last] && last >= view.End ? await LogView.OpenAsync(request, address, last) : view;
        var bounds = await new IdSearch(services, address).AskAsync((_, ids) =>
            offsets.Select(offset => offset < view.End ? ids.BoundsAt(offset) : default).ToArray());
        var scan = new BatchScan(request, view, OffsetRanges.Of(offsets.Where((_, i) => !bounds[i].IsExact)));
        var (times, next) = (Array.ConvertAll(bounds, static known => known.IsExact ? known.Low : 0), 0);
        await foreach (var batch in scan.ReadAsync())
        {
            for (; next < offsets.Count && offsets[next] < batch.Wanted[^1].End; next++)
            {
                times[next] = offsets[next] >= batch.Wanted[0].First ? batch.Time : times[next];
            }
        }

        return times[..offsets.Count(offset => offset < scan.Position)];
    }

    /// <summary>Fence is the first offset that a link or restore did not copy, or -1.</summary>
    public async Task<(long Length, long First, long End, RecordId LastId, RecordId HiddenId, long Added, long Fence)>
        DescribeAsync(ServiceRequest request, PartitionKey key)
    {
        var address = LogView.Find(request, key, AclOperation.Describe);
        await LogView.OpenAsync(request, address);
        var search = new IdSearch(services, address);
        var (length, first, end, floor, hiddenId, added, mirror) = await search.AskAsync(static (partition, ids) =>
            (ids.Visible.Count(), ids.Visible.First, ids.Visible.End, ids.Marks.All[0].Time, ids.LastHiddenId,
                partition.Records.CountEver(ids.Visible.End), partition.MirrorProgress));

        // The time is unknown if an open transaction begins where the log was cut.
        var time = await search.FindTimeAsync(Math.Max(0, end - 1));
        var lastId = end == 0 ? RecordId.Min : new(time > 0 ? time : floor, end - 1);
        return (length, first, end, lastId, hiddenId, added, mirror is { IsFenced: true } ? mirror.Offset : -1);
    }

    /// <summary>Waits until the last stable offset exceeds an offset, or the time is up. Returns the former.</summary>
    public async Task<long> AwaitAsync(ServiceRequest request, PartitionKey key, long offset, int maxWaitMs)
    {
        const int PollBytes = 1024;
        var address = LogView.Find(request, key, AclOperation.Describe);
        await LogView.TrackAsync(services, address);
        var (waiter, woken) = (new FetchWaiter(services.Time), new FetchWakeup());
        var wait = TimeSpan.FromMilliseconds(maxWaitMs);

        // A client may wait for more partitions than its connection's window has room for.
        request.HoldRecords(PollBytes);
        request.Shelve();
        try
        {
            var (begun, search) = (waiter.Begin(), new IdSearch(services, address));
            var end = await search.AskAsync((partition, ids) =>
            {
                partition.Waits.Add(begun);
                return ids.Visible.End;
            });
            if (end > offset || services.IsStopping)
            {
                return end;
            }

            var (since, waitMax) = (services.Time.GetTimestamp(), services.Options.Limits.FetchWaitMax);
            waiter.Rest(woken, wait < waitMax ? wait : waitMax, request.Caller.Closed);
            await woken.Task;
            request.HasWaited(since);
            return await search.AskAsync(static (_, ids) => ids.Visible.End);
        }
        finally
        {
            waiter.End();
        }
    }

    private static void RequireAscending(IReadOnlyList<long> offsets)
    {
        if (offsets.Count > CountMax || offsets is [.., long.MaxValue]
            || offsets.Zip(offsets.Skip(1)).Any(static pair => pair.First >= pair.Second))
        {
            throw new BrokerException(
                ErrorCode.InvalidArgument, $"Expected at most {CountMax} offsets, in strictly ascending order.");
        }
    }

    private int BeginRead(ServiceRequest request, PartitionInfo address, int askedBytes)
    {
        var bytesMax = Math.Min(askedBytes, services.Options.Limits.FetchBytesMax);
        request.Weigh(bytesMax);
        request.Caller.Uses?.Record(ResourceUse.Consumer(address.Topic));
        return bytesMax;
    }

    private async Task ChargeAsync(
        ServiceRequest request, PartitionInfo address, List<IdentifiedBatch> batches, int askedBytes)
    {
        var (bytes, records) = (0L, 0);
        foreach (var batch in batches)
        {
            _ = RecordBatchHeader.TryRead(batch.Batch.Span, out var header);
            (bytes, records) = (bytes + header.Length, records + header.RecordCount);
        }

        request.RequireDeliverable(address, bytes, askedBytes);
        if (!request.TryReserveLarge(bytes))
        {
            await request.ReserveLargeAsync(bytes);
        }

        request.HoldRecords(bytes);
        services.Metrics.Fetched(batches.Count, records, bytes);
        services.Traffic.Of(address.Topic).Fetched(records, bytes);
    }
}
