using System.Buffers;
using ClusterLog.Broker.Controllers.Queues;
using ClusterLog.Protocol.Batches;
using ClusterLog.Protocol.Threads;
using ClusterLog.Storage.Payloads;
using ClusterLog.Storage.Segments;

namespace ClusterLog.Broker.Services;

/// <summary>
/// Converts <see cref="KafkaBatch">Kafka batches</see> for clients that read only the native format. A batch keeps its
/// codec. Callers count <see cref="KafkaBatch.NativeBytesMax"/> against a response's limits, which bounds the time and
/// the memory of its conversion. Thread safe.
/// </summary>
internal static class BatchConverter
{
    /// <summary>Converting more occupies a pool thread for milliseconds.</summary>
    private const int LongConversionBytes = 1 << 20;

    // For the whole process, like the cores that it protects. Further responses wait in line.
    private static readonly SemaphoreSlim Slots = new(Math.Max(1, Environment.ProcessorCount / 2));

    /// <summary>The most bytes that the Kafka batches among these take once converted; 0 if there are none.</summary>
    public static long ConvertedBytesMax(IReadOnlyList<ReadOnlySequence<byte>> batches) =>
        batches.Sum(static batch => KafkaBatch.Is(batch.FirstSpan) ? KafkaBatch.NativeBytesMax(batch.FirstSpan) : 0L);

    /// <summary>Converts the batches of leases or of a peek, unless the caller reads them as they are.</summary>
    public static async ValueTask<LeaseRead> ConvertAsync(ServiceRequest request, LeaseRead read, ReadBuffers memory)
    {
        if (!request.NeedsNativeBatches || ConvertedBytesMax(read.Batches) is not (> 0 and var bytes))
        {
            return read;
        }

        var batches = await RunAsync(() => ToNative(read.Batches, memory), bytes, request.Caller.Closed);
        return new LeaseRead(batches, read.Leases, read.Surplus);
    }

    /// <summary>Runs the conversion of one response on the thread pool, when a slot is free.</summary>
    /// <param name="bytes">The size of the conversion.</param>
    /// <param name="cancellationToken">Has no effect once the conversion has a slot.</param>
    public static async Task<T> RunAsync<T>(Func<T> convert, long bytes, CancellationToken cancellationToken)
    {
        if (bytes > LongConversionBytes)
        {
            PoolHeadroom.Raise();
        }

        await Slots.WaitAsync(cancellationToken).ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
        try
        {
            return convert();
        }
        finally
        {
            Slots.Release();
        }
    }

    /// <summary>
    /// Converts those that are Kafka batches. A damaged one is left as it is: the client rejects it by its checksum, as
    /// it does any damaged batch.
    /// </summary>
    /// <param name="memory">Gets the memory of the results.</param>
    public static ReadOnlySequence<byte>[] ToNative(IReadOnlyList<ReadOnlySequence<byte>> batches, ReadBuffers memory)
    {
        var roomBytes = batches.Sum(static batch => IsPlain(batch) ? KafkaBatch.NativeBytesMax(batch.FirstSpan) : 0);
        Memory<byte> room = roomBytes < ReadMemory.BufferBytesMin ? new byte[roomBytes] : memory.Rent(roomBytes);
        var converted = batches.ToArray();
        foreach (ref var batch in converted.AsSpan())
        {
            if (IsPlain(batch) && KafkaBatch.TryWriteNative(batch.First, room.Span, out var written))
            {
                batch = new(room[..written]);
                room = room[written..];
            }
            else if (KafkaBatch.Is(batch.FirstSpan) && KafkaBatch.ToNative(batch.First, compress: true) is { } native)
            {
                batch = new(native);
            }
        }

        return converted;
    }

    private static bool IsPlain(in ReadOnlySequence<byte> batch) =>
        RecordBatchHeader.TryRead(batch.FirstSpan, out var header)
        && KafkaBatch.Is(batch.FirstSpan)
        && !header.IsCompressed;
}
