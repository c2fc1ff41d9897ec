using System.Buffers;
using System.Runtime.InteropServices;
using System.Text;
using ClusterLog.Client.Spool.Files;
using ClusterLog.Protocol;
using DotNext.Buffers;

namespace ClusterLog.Client.Spool.Forwarding;

/// <summary>Consecutive records that are forwarded together, as one batch per partition. The buffers are reused for each round.</summary>
internal sealed class Round
{
    private const int BytesMax = 4 << 20;

    // Keyless records change partition after this many.
    private const int KeylessRun = 64;

    private readonly ArrayBufferWriter<byte> _buffer = new();

    public List<SpooledRecord> Records { get; } = [];

    /// <summary>The round's topics, each with the highest partition that a record names, or -1.</summary>
    public Dictionary<string, int> Topics { get; } = [];

    public long First { get; private set; }

    public long End => First + Records.Count;

    public int Bytes => _buffer.WrittenCount;

    /// <summary>Loads the planned round, or else a new one. Returns when its first record was appended.</summary>
    public async ValueTask<long> LoadAsync(SegmentedLog log, SpoolState state, long durable)
    {
        First = state.Forwarded;
        _buffer.ResetWrittenCount();
        Records.Clear();
        Topics.Clear();
        var (end, bytesMax) = state.Round is { } plan ? (plan.End, int.MaxValue) : (durable, BytesMax);
        var time = await log.ReadAsync(First, end, bytesMax, _buffer).ConfigureAwait(false);
        var reader = new SequenceReader(_buffer.WrittenMemory);
        for (var topic = string.Empty; !reader.IsEmpty;)
        {
            var record = SpooledRecord.Read(ref reader, topic);
            topic = record.Topic;
            Topics[topic] = Math.Max(Topics.GetValueOrDefault(topic, -1), record.WrapsPartition ? -1 : record.Partition);
            Records.Add(record);
        }

        return time;
    }

    /// <summary>The record indexes of each partition. A topic without a route has all of them in partition 0.</summary>
    public Dictionary<TopicPartition, List<int>> Split(RoundPlan plan)
    {
        var routes = plan.Topics;
        var batches = new Dictionary<TopicPartition, List<int>>();
        foreach (var index in plan.Remaining ?? Enumerable.Range(0, Records.Count))
        {
            var record = Records[index];
            var partition = routes.TryGetValue(record.Topic, out var route) ? PartitionOf(record, First + index, route.Partitions) : 0;
            (CollectionsMarshal.GetValueRefOrAddDefault(batches, new(record.Topic, partition), out _) ??= []).Add(index);
        }

        return batches;
    }

    // Part of the file format: a repeated round must choose the same partitions.
    private static int PartitionOf(in SpooledRecord record, long sequence, int count) => record switch
    {
        { Partition: >= 0 } => record.WrapsPartition ? record.Partition % count : record.Partition,
        { Key: { } key } => KeyHash.PartitionOf(key.Span, count),
        { Delivery.MessageId: { Length: > 0 } id } => KeyHash.PartitionOf(Encoding.UTF8.GetBytes(id), count),
        _ => (int)(sequence / KeylessRun % count),
    };
}
