using System.Text;
using ClusterLog.Client.Metadata;
using ClusterLog.Protocol;

namespace ClusterLog.Client.Producing;

/// <summary>A topic's partitions as a producer sees them, and which one a record goes to. Thread safe.</summary>
internal sealed class TopicProducer
{
    private readonly Lock _gate = new();
    private readonly MetadataCache _metadata;
    private readonly Partitioner? _partitioner;
    private readonly StickyPartition _sticky;
    private readonly Func<TopicPartition, BatchClosed, PartitionSender> _makeSender;
    private volatile PartitionSender[] _senders = [];
    private volatile ClusterSnapshot? _seen;

    /// <param name="name">The topic.</param>
    /// <param name="partitionCount">How many partitions it has at least.</param>
    /// <param name="sticky">Where records without a key go.</param>
    /// <param name="metadata">Tells which partitions there are.</param>
    /// <param name="partitioner">The caller's choice of partitions, or null.</param>
    /// <param name="makeSender">Makes a partition's sender, which is told what to call when a batch is closed.</param>
    public TopicProducer(
        string name,
        int partitionCount,
        StickyPartition sticky,
        MetadataCache metadata,
        Partitioner? partitioner,
        Func<TopicPartition, BatchClosed, PartitionSender> makeSender)
    {
        Name = name;
        _metadata = metadata;
        _partitioner = partitioner;
        _makeSender = makeSender;
        _sticky = sticky;
        Grow(partitionCount);
    }

    public string Name { get; }

    public IReadOnlyList<PartitionSender> Senders => _senders;

    /// <summary>
    /// The partition that the record names, or the partitioner, or that of its key's hash, or of its message id's, or, without any of
    /// them, the sticky one.
    /// </summary>
    public BatchAccumulator Choose(in ProducerRecord record)
    {
        FollowMetadata();
        var senders = _senders;
        var partition = record.Partition ?? _partitioner?.Invoke(record, senders.Length) ?? record switch
        {
            { Key: { } key } => KeyHash.PartitionOf(key.Span, senders.Length),
            { MessageId: { } id } => KeyHash.PartitionOf(Encoding.UTF8.GetBytes(id), senders.Length),
            _ => _sticky.Partition,
        };
        return (uint)partition < (uint)senders.Length
            ? senders[partition].Accumulator
            : throw new ClusterLogException(
                ErrorCode.UnknownPartition,
                $"Topic '{Name}' has partitions 0 to {senders.Length - 1}, and the record is for {partition}.");
    }

    private void FollowMetadata()
    {
        var snapshot = _metadata.Current;
        if (!ReferenceEquals(snapshot, _seen))
        {
            Grow(snapshot.FindTopic(Name)?.Partitions.Count ?? 0);
            _seen = snapshot;
        }
    }

    // Topics never get fewer partitions.
    private void Grow(int partitionCount)
    {
        lock (_gate)
        {
            if (partitionCount <= _senders.Length)
            {
                return;
            }

            var senders = new PartitionSender[partitionCount];
            _senders.CopyTo(senders, 0);
            for (var i = _senders.Length; i < partitionCount; i++)
            {
                var partition = i;
                senders[i] = _makeSender(new TopicPartition(Name, i), isDue => _sticky.OnBatchClosed(partition, isDue, _senders.Length));
            }

            _senders = senders;
        }
    }
}
