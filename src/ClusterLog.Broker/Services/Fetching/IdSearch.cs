using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.State.Partitions;
using ClusterLog.Protocol;
using ClusterLog.Replication.Foundation;
using ClusterLog.Replication.Shards;

namespace ClusterLog.Broker.Services.Fetching;

/// <summary>
/// Translates between offsets and record ids on a partition's leader. It asks the <see cref="IdMarks"/>, and then
/// the time indexes of all tiers. Ids never change, so the leadership need not be confirmed.
/// </summary>
internal sealed class IdSearch(ClientServices services, PartitionInfo address)
{
    private readonly OffsetSearch _batches = new(services);

    /// <summary>Reads the state of a partition that has ids, on its shard.</summary>
    /// <exception cref="BrokerException">NotLeader.</exception>
    public Task<T> AskAsync<T>(Func<Partition, PartitionIds, T> read) =>
        services.Shards.AskAsync(address.Group, shard =>
            shard.Find(address.Group) is { IsReadyToServe: true, Machine: Partition { Ids: { } ids } partition }
                ? read(partition, ids)
                : throw new BrokerException(ErrorCode.NotLeader, $"This broker does not lead {address}."));

    /// <summary>The first offset whose id is at least this one. It can be below the start or beyond the end.</summary>
    public async Task<long> FindOffsetAsync(RecordId id)
    {
        if (id.Time == 0 || id == RecordId.Max)
        {
            return id.Time;
        }

        var first = await FindFirstAsync(id.Time);
        return id.Offset <= first ? first
            : id.Time == long.MaxValue ? id.Offset
            : Math.Min(id.Offset, await FindFirstAsync(id.Time + 1));
    }

    /// <summary>The time of an offset's id; 0 if it was deleted too long ago.</summary>
    /// <param name="timestamp">That of the offset's batch, if it is known. Usually it is the result.</param>
    public async Task<long> FindTimeAsync(long offset, long timestamp = 0) =>
        await NarrowAsync(await AskAsync((_, ids) => ids.BoundsAt(offset)), offset, timestamp);

    /// <summary>Completes the result of <see cref="PartitionIds.Export"/>.</summary>
    public async Task<StoredIds> CompleteAsync((StoredIds Draft, IdBounds Start) export)
    {
        var offset = export.Draft.Marks[0].Offset;
        var time = await NarrowAsync(export.Start, offset, timestamp: 0);
        return export.Draft with { Marks = [new(offset, time)], Newest = time };
    }

    private async Task<long> FindFirstAsync(long time)
    {
        var (offset, isExact) = await AskAsync((partition, ids) => ids.Marks.Locate(time, partition.HighWatermark));
        return isExact ? offset : (await _batches.FindBatchAsync(address, time, offset))?.BaseOffset ?? long.MaxValue;
    }

    /// <summary>An exponential search, then a binary one. Each probe finds the first later batch.</summary>
    private async Task<long> NarrowAsync(IdBounds bounds, long offset, long timestamp)
    {
        var (low, high) = (bounds.IsExact ? bounds.Low : Math.Max(bounds.Low, timestamp), bounds.High);
        for (var step = 1L; low < high;)
        {
            var probe = low + Math.Min(step, high - low);
            if (await _batches.FindBatchAsync(address, probe, bounds.From) is { } batch && batch.BaseOffset <= offset)
            {
                (low, step) = (batch.Timestamp, Math.Min(step, long.MaxValue / 2) * 2);
            }
            else
            {
                (high, step) = (probe - 1, Math.Max(1, (probe - low) / 2));
            }
        }

        return low;
    }
}
