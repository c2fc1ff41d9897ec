using System.Buffers;
using ClusterLog.Broker.Metadata;
using ClusterLog.Broker.Partitions;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Batches;
using ClusterLog.Protocol.Messages;
using ClusterLog.Raft;
using ClusterLog.Storage;

namespace ClusterLog.Broker.Clients;

/// <summary>
/// Serves a fetch: asks the partitions' shards for what they hold in memory, reads from disk, off the shards, what has
/// left it, and waits where there is too little.
/// </summary>
internal sealed class FetchHandler(ClientServices services)
{
    public async Task HandleAsync(ClientRequest request, FetchRequest body)
    {
        RefuseRepeated(body.Partitions);
        var limits = services.Options.Limits;
        var bytesMax = Math.Clamp(body.MaxBytes, 1, limits.FetchBytesMax);
        var wait = TimeSpan.FromMilliseconds(Math.Max(0, body.MaxWaitMs));
        wait = wait < limits.FetchWaitMax ? wait : limits.FetchWaitMax;
        request.Weigh(bytesMax);
        while (true)
        {
            var waiter = new FetchWaiter();
            var memory = new ReadBuffers();
            var (partitions, isFull) = await ReadAllAsync(body, bytesMax, waiter, memory);
            var bytes = partitions.Sum(SizeBytes);
            var waited = services.Time.GetElapsedTime(request.StartedAt);
            if (isFull || bytes >= body.MinBytes || waited >= wait || services.IsStopping
                || partitions.Any(partition => partition.Error != ErrorCode.None))
            {
                waiter.Wake();
                request.Hold(memory);
                Answer(request, partitions, bytes);
                return;
            }

            memory.Dispose();
            await WaitAsync(request, waiter, wait - waited);
        }
    }

    /// <summary>A partition asked for twice would be read twice: a short request must not make the broker do so without end.</summary>
    private static void RefuseRepeated(IReadOnlyList<FetchPartition> partitions)
    {
        if (partitions.Count < 2)
        {
            return;
        }

        var seen = new HashSet<(string, int)>(partitions.Count);
        foreach (var wanted in partitions)
        {
            if (!seen.Add((wanted.Topic, wanted.Partition)))
            {
                throw new BrokerException(
                    ErrorCode.InvalidArgument,
                    $"A fetch asks for each partition once, and this one more often for {wanted.Topic}/{wanted.Partition}.");
            }
        }
    }

    private void Answer(ClientRequest request, FetchedPartition[] partitions, long bytes)
    {
        request.HoldRecords(bytes);
        foreach (var partition in partitions)
        {
            Count(partition);
        }

        request.Succeed(new FetchResponse(partitions));
    }

    private void Count(FetchedPartition partition)
    {
        if (partition.Error != ErrorCode.None)
        {
            services.Metrics.RequestFailed(ApiRegistry.Find(ApiKey.Fetch)!.Name, partition.Error.ToString());
        }

        if (partition.Batches.Count > 0)
        {
            var (records, bytes) = (RecordCount(partition.Batches), SizeBytes(partition));
            services.Metrics.Fetched(partition.Batches.Count, records, bytes);
            services.Traffic.Of(partition.Topic).Fetched(records, bytes);
        }
    }

    private static long RecordCount(IReadOnlyList<ReadOnlySequence<byte>> batches)
    {
        var records = 0L;
        foreach (var batch in batches)
        {
            // An entry's payload is one piece.
            records += RecordBatchHeader.TryRead(batch.FirstSpan, out var header) ? header.RecordCount : 0;
        }

        return records;
    }

    private static async Task WaitAsync(ClientRequest request, FetchWaiter waiter, TimeSpan time)
    {
        try
        {
            await request.WaitForNewsAsync(waiter.Woken, time);
        }
        finally
        {
            waiter.Wake();
        }
    }

    private async Task<(FetchedPartition[] Partitions, bool IsFull)> ReadAllAsync(
        FetchRequest body, int bytesMax, FetchWaiter waiter, ReadBuffers memory)
    {
        var snapshot = services.Metadata.Snapshot;
        var asked = new (FetchPartition Wanted, PartitionInfo? Partition, FetchWork? Work)[body.Partitions.Count];
        for (var i = 0; i < asked.Length; i++)
        {
            var wanted = body.Partitions[i];
            var partition = snapshot.FindPartition(wanted.Topic, wanted.Partition);
            asked[i] = (wanted, partition, Ask(wanted, partition, bytesMax, body.MinBytes, waiter));
        }

        var fetched = new FetchedPartition[asked.Length];
        var bytesLeft = bytesMax;
        for (var i = 0; i < asked.Length; i++)
        {
            var (wanted, partition, work) = asked[i];
            var read = work is null ? Unknown(wanted) : await work.Read;
            (fetched[i], bytesLeft) = await FillAsync(wanted, partition, read, bytesLeft, bytesLeft == bytesMax, memory);
        }

        return (fetched, bytesLeft <= 0);
    }

    private FetchWork? Ask(
        FetchPartition wanted, PartitionInfo? partition, int bytesMax, int minBytes, FetchWaiter waiter)
    {
        if (partition is null)
        {
            return null;
        }

        var work = new FetchWork(partition, wanted.Offset, Math.Clamp(wanted.MaxBytes, 1, bytesMax), minBytes, waiter);
        if (!services.Shards.Post(partition.Group, work))
        {
            throw new BrokerException(ErrorCode.ShuttingDown, $"Broker {services.Options.BrokerId} is stopping.");
        }

        return work;
    }

    /// <summary>
    /// Takes whole batches up to the bytes left; the first of all is taken whatever its size. One that does not fit ends the answer: each
    /// further partition might be read from disk only to find the same.
    /// </summary>
    private async ValueTask<(FetchedPartition Fetched, int BytesLeft)> FillAsync(
        FetchPartition wanted, PartitionInfo? partition, PartitionRead read, int bytesLeft, bool isFirst, ReadBuffers memory)
    {
        memory.Keep(read.Held);
        var batches = new List<ReadOnlySequence<byte>>();
        if (bytesLeft > 0)
        {
            var entries = read.Cold is { } cold
                ? await services.ColdFetches.ReadAsync(
                    partition!,
                    () => cold.ReadFromOffset(wanted.Offset, read.UpTo, Math.Min(bytesLeft, wanted.MaxBytes), memory))
                : read.Entries;
            foreach (var entry in entries)
            {
                if (entry.Kind != EntryKind.Data)
                {
                    continue;
                }

                bytesLeft -= entry.Payload.Length;
                if (bytesLeft < 0 && !(isFirst && batches.Count == 0))
                {
                    break;
                }

                batches.Add(new ReadOnlySequence<byte>(entry.Payload));
            }
        }

        return (new FetchedPartition(wanted.Topic, wanted.Partition, read.Code, read.HighWatermark, read.FirstOffset, batches), bytesLeft);
    }

    private PartitionRead Unknown(FetchPartition wanted)
    {
        var (code, message) = services.Metadata.UnknownPartition(wanted.Topic, wanted.Partition);
        return PartitionRead.Failed(code, message);
    }

    private static long SizeBytes(FetchedPartition partition)
    {
        var bytes = 0L;
        for (var i = 0; i < partition.Batches.Count; i++)
        {
            bytes += partition.Batches[i].Length;
        }

        return bytes;
    }
}
