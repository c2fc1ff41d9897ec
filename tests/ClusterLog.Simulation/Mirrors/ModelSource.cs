using ClusterLog.Broker.State.Partitions;
using ClusterLog.Protocol.Batches;
using ClusterLog.Simulation.Workload;
using ClusterLog.Simulation.Worlds;

namespace ClusterLog.Simulation.Mirrors;

/// <summary>One partition of a link's source: batches of both formats, with gaps. A record holds its offset.</summary>
internal sealed class ModelSource(SimulatedRandom random)
{
    private const int BatchesPerFetchMax = 4;

    private readonly List<(long First, long End, byte[] Bytes)> _batches = [];

    /// <summary>Some sources start beyond what one empty batch can cover.</summary>
    private long _end = random.Chance(300) ? 5L << 31 : 0;
    private long _start;

    public long End => _end;

    /// <summary>The offsets of the records in a range.</summary>
    public IEnumerable<long> OffsetsIn(long first, long end) => _batches
        .SelectMany(static batch => Enumerable.Range(0, (int)(batch.End - batch.First)).Select(i => batch.First + i))
        .Where(offset => offset >= first && offset < end);

    /// <summary>Appends a batch, perhaps a gap after it, and sometimes trims.</summary>
    public void Grow(long nowMs)
    {
        using var builder = new RecordBatchBuilder();
        var (count, isKafka) = (random.Next(1, 4), random.Chance(400));
        var timestamp = nowMs - (random.Chance(200) ? 86_400_000 : 0);
        for (var offset = _end; offset < _end + count; offset++)
        {
            var delivery = isKafka ? default : new DeliveryAttributes(0, 0, "") { MessageId = $"m{offset}" };
            builder.Append(timestamp, key: null, BitConverter.GetBytes(offset), [], delivery);
        }

        var bytes = builder.Build(producerId: 7, producerEpoch: 0, baseSequence: _batches.Count).ToArray();
        bytes = isKafka ? KafkaRecords.Store(bytes, compress: false).Batch : bytes;
        RecordBatchHeader.PatchBaseOffset(bytes, _end);
        _batches.Add((_end, _end + count, bytes));
        _end += count + (random.Chance(400) ? random.Next(1, 4) : 0);
        if (random.Chance(50))
        {
            _start = _batches[_batches.Count / 4].First;
        }
    }

    /// <summary>A range from an offset on. The checkpoint's mark and source end are the range's end.</summary>
    public CopiedRange Fetch(long from, long nowMs)
    {
        var rest = _batches.FindAll(batch => batch.First >= from);
        var count = Math.Min(rest.Count, random.Next(1, BatchesPerFetchMax + 1));
        var next = count < rest.Count ? rest[count].First : _end;
        var checkpoint = new MirrorCheckpoint(next, next, next == _end ? nowMs : 0, SafeAtMs: 0, TombstoneHorizon: 0);
        return new(
            from,
            [.. rest.Take(count).Select(static batch => new Memory<byte>(batch.Bytes))],
            next,
            _start,
            random.Chance(200) ? MirrorCheckpoint.None : checkpoint);
    }
}
