using ClusterLog.Broker.Controllers.Tiering;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.State.Partitions;
using ClusterLog.Broker.State.Queues;
using ClusterLog.Broker.State.Queues.Spilling;
using ClusterLog.Protocol;
using ClusterLog.Raft;
using ClusterLog.Replication.Foundation;
using ClusterLog.Replication.Shards;
using ClusterLog.Storage.Payloads;
using ClusterLog.Storage.Segments;

namespace ClusterLog.Broker.Controllers.Queues;

/// <summary>Reads the records of leases, as a fetch does: from memory, or from segments off the shard. Safe to use from any thread.</summary>
/// <param name="shards">The way to the partitions.</param>
/// <param name="pool">What segments are read into.</param>
/// <param name="readCold">Runs a read from disk.</param>
internal sealed class LeaseReader(
    IShards shards, ReadMemory pool, Func<PartitionInfo, Func<IReadOnlyList<LogEntry>>, Task<IReadOnlyList<LogEntry>>> readCold)
{
    /// <summary>
    /// What is read at a time for each record that follows the one before. Where they are scattered, each read would else bring
    /// as much as there is room for, and nearly all of it for nothing.
    /// </summary>
    private const int BytesPerRecord = 1 << 10;

    /// <summary>About what a batch has beside its records: a header and the start of a delivery block.</summary>
    private const int BatchOverheadBytes = 96;

    /// <summary>Null if the broker has no object store.</summary>
    public RemoteLog? Remote { get; init; }

    /// <summary>Has records that are cheaper to read there than in the log. Set before the sorter is created.</summary>
    public RecordSpill? Spill { get; set; }

    /// <summary>To be given to reads, and disposed when what they have brought is not needed any more.</summary>
    public ReadBuffers NewBuffers() => new(pool);

    /// <summary>Reads as many of the leased records as have room, and at least the first.</summary>
    /// <param name="partition">It must be led here, or have been when the records were leased.</param>
    /// <param name="leases">By offset.</param>
    /// <param name="bytesMax">Of batches, about.</param>
    /// <param name="memory">Gets the memory that the batches lie in.</param>
    /// <param name="ahead">What was read ahead for the queue, if anything.</param>
    /// <param name="needsNativeBatches">See <see cref="LeaseCursor.NeedsNativeBatches"/>.</param>
    /// <exception cref="BrokerException">The records cannot be read here: NotLeader, StorageFailed and the like.</exception>
    public async Task<LeaseRead> ReadAsync(
        PartitionInfo partition,
        IReadOnlyList<QueueLease> leases,
        int bytesMax,
        ReadBuffers memory,
        BatchExcerpts? ahead = null,
        bool needsNativeBatches = false)
    {
        // A named consumer retries at the next leader, which can also take back the records that do not fit.
        var isLeased = leases.Count > 0 && leases[0].Consumer is null;
        var cursor = new LeaseCursor(leases, bytesMax) { NeedsNativeBatches = needsNativeBatches };
        while (cursor.Offset is { } offset)
        {
            if (ahead?.Find(offset) is { } excerpt && cursor.TryTake(excerpt))
            {
                continue;
            }

            if (Spill?.FindHolder(partition.Group, offset) is { } spilled)
            {
                await ReadSpilledAsync(partition, spilled, cursor);
                if (cursor.Offset != offset)
                {
                    continue;
                }
            }

            var bytes = (int)Math.Min(cursor.BytesLeft, cursor.Count * BytesPerRecord);
            var part = NewBuffers();
            memory.Keep(part);
            var (start, entries) = await ReadFromAsync(partition, offset, bytes, part, isLeased, isUncommitted: true);

            // Retention goes before work.
            cursor.PassTo(start);
            if (!cursor.Take(entries))
            {
                // A small answer may be cut out of thousands of batches.
                part.Dispose();
            }
        }

        return cursor.ToRead();
    }

    /// <summary>
    /// Reads committed entries from the one on that holds an offset; none where that is deleted: the records begin at the higher start
    /// then.
    /// </summary>
    /// <inheritdoc cref="ReadAsync"/>
    /// <param name="offset">The offset, below the high watermark.</param>
    /// <param name="isUncommitted">For offsets that a queue has chosen by its own isolation level.</param>
    public async Task<(long Start, IReadOnlyList<LogEntry> Entries)> ReadFromAsync(
        PartitionInfo partition,
        long offset,
        int bytesMax,
        ReadBuffers memory,
        bool isLeased = false,
        bool isUncommitted = false)
    {
        var work = new FetchWork(partition, offset, bytesMax, isForWork: true)
        {
            IsLeased = isLeased,
            IsUncommitted = isUncommitted,
        };
        shards.PostOrAbandon(partition.Group, work);
        var read = await work.Read;
        memory.Keep(read.Held);
        if (read.Code == ErrorCode.OffsetOutOfRange && read.FirstOffset > offset)
        {
            return (read.FirstOffset, []);
        }

        if (read.Code != ErrorCode.None)
        {
            throw new BrokerException(read.Code, read.Message);
        }

        if (read.Remote is { } manifest)
        {
            return (read.FirstOffset, await RemoteLog.Require(Remote).ReadAsync(partition, manifest, offset, read.UpTo, bytesMax, memory));
        }

        return (read.FirstOffset, read.Cold is { } cold
            ? await readCold(partition, () => cold.ReadFromOffset(offset, read.UpTo, bytesMax, memory))
            : read.Entries);
    }

    /// <summary>Takes the cursor's next records from a spill, for as long as that has them and there is room.</summary>
    private async Task ReadSpilledAsync(PartitionInfo partition, QueueSpill spilled, LeaseCursor cursor)
    {
        List<SpillPlace> places = [];
        long room = cursor.BytesLeft;
        var isFull = false;
        foreach (var offset in cursor.Offsets)
        {
            if (spilled.Find(offset) is not { } place)
            {
                break;
            }

            var beginsBatch = places.Count == 0 || places[^1].Header != place.Header;
            room -= place.BytesMax + (beginsBatch ? BatchOverheadBytes : 0);
            isFull = room < 0 && places.Count > 0;
            if (isFull)
            {
                break;
            }

            places.Add(place);
        }

        if (places.Count > 0)
        {
            var entries = await readCold(partition, () => Spill!.Read(spilled, places));
            cursor.TakeSpilled(entries, places[^1].Offset + 1, isFull);
        }
    }
}
