using System.Text;
using ClusterLog.Client.Metadata;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Messages;
using ClusterLog.Protocol.Text;

namespace ClusterLog.Client.Producing;

/// <summary>A topic's partitions as a producer sees them, and which one a record goes to. Thread safe.</summary>
internal sealed class TopicProducer
{
    private readonly Lock _gate = new();
    private readonly MetadataCache _metadata;
    private readonly Partitioner? _partitioner;
    private readonly StickyPartition _sticky;
    private readonly Func<TopicPartition, TopicBinding, BatchClosed, PartitionSender> _makeSender;
    private readonly ProducerIdentitySource _identities;
    private TopicBinding _binding;
    private volatile PartitionSender[] _senders = [];
    private volatile PartitionSender[] _allSenders = [];
    private volatile ClusterSnapshot? _seen;

    /// <param name="topic">The topic.</param>
    /// <param name="identities">The source of the producer's ids.</param>
    /// <param name="sticky">Where records without a key go.</param>
    /// <param name="metadata">Tells which partitions there are.</param>
    /// <param name="partitioner">The caller's choice of partitions, or null.</param>
    /// <param name="makeSender">Makes a partition's sender, which is told what to call when a batch is closed.</param>
    public TopicProducer(
        MetadataTopic topic,
        ProducerIdentitySource identities,
        StickyPartition sticky,
        MetadataCache metadata,
        Partitioner? partitioner,
        Func<TopicPartition, TopicBinding, BatchClosed, PartitionSender> makeSender)
    {
        Name = topic.Name;
        _binding = new TopicBinding(Name, topic.TopicId);
        _identities = identities;
        _metadata = metadata;
        _partitioner = partitioner;
        _makeSender = makeSender;
        _sticky = sticky;
        Grow([], topic.Partitions.Count);
    }

    public string Name { get; }

    /// <summary>The topic's own record size limit as of the last lookup; 0 unless it is above the default.</summary>
    public int RecordBytesMax { get; set; }

    /// <summary>Includes the senders of earlier topics of this name, whose failures a flush must wait for.</summary>
    public IReadOnlyList<PartitionSender> Senders => _allSenders;

    /// <summary>
    /// The partition that the record names, or the partitioner, or that of its key's hash, or of its message id's, or, without any of
    /// them, the sticky one.
    /// </summary>
    public (BatchAccumulator Accumulator, int Partition, bool IsSticky) Choose(in ProducerRecord record)
    {
        FollowMetadata();
        var senders = _senders;
        var chosen = record.Partition ?? _partitioner?.Invoke(record, senders.Length) ?? record switch
        {
            { Key: { } key } => KeyHash.PartitionOf(key.Span, senders.Length),
            { MessageId: { } id } => KeyHash.PartitionOf(Encoding.UTF8.GetBytes(id), senders.Length),
            _ => default(int?),
        };
        var partition = chosen ?? _sticky.Choose(senders);
        return (uint)partition < (uint)senders.Length
            ? (senders[partition].Accumulator, partition, chosen is null)
            : throw new ClusterLogException(
                ErrorCode.UnknownPartition,
                PartitionText.NotFound(Name, partition, senders.Length));
    }

    /// <summary>The current binding, which changes when the topic is created again.</summary>
    public TopicBinding GetBinding()
    {
        FollowMetadata();
        return _binding;
    }

    private void FollowMetadata()
    {
        if (ReferenceEquals(_metadata.Current, _seen))
        {
            return;
        }

        lock (_gate)
        {
            var snapshot = _metadata.Current;
            var count = snapshot.FindTopic(Name)?.Partitions.Count ?? 0;
            if (_binding.Observe(snapshot) is null && count > 0)
            {
                // Sequences restart at 0, and the topic may know the current producer id: a restore brings earlier topics back.
                _identities.Retire();
                _binding = new TopicBinding(Name, snapshot.FindTopicId(Name));
                Grow([], count);
            }
            else if (count > _senders.Length)
            {
                Grow(_senders, count);
            }

            _seen = snapshot;
        }
    }

    private void Grow(PartitionSender[] kept, int partitionCount)
    {
        PartitionSender[] added = [.. Enumerable.Range(kept.Length, partitionCount - kept.Length).Select(partition => _makeSender(
            new TopicPartition(Name, partition), _binding, isDue => _sticky.OnBatchClosed(partition, isDue, _senders)))];
        _allSenders = [.. _allSenders, .. added];
        _senders = [.. kept, .. added];
    }
}
