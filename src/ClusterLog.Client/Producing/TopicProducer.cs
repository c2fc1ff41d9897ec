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
    private readonly MakeSender _makeSender;
    private readonly ProducerIdentitySource _identities;

    // The partition counts that this producer has seen of the bound topic, lowest first.
    private readonly List<int> _counts = [];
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
        MakeSender makeSender)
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

    public delegate PartitionSender MakeSender(
        TopicProducer owner, int partition, TopicBinding binding, Placement[] ancestors, BatchClosed onBatchClosed);

    public string Name { get; }

    /// <summary>The topic's own record size limit as of the last lookup; 0 unless it is above the default.</summary>
    public int RecordBytesMax { get; set; }

    /// <summary>Includes the senders of earlier topics of this name, whose failures a flush must wait for.</summary>
    public IReadOnlyList<PartitionSender> Senders => _allSenders;

    /// <summary>
    /// The partition that the record names, or the partitioner, or that of its key's hash, or of its message id's, or, without any of
    /// them, the sticky one.
    /// </summary>
    /// <param name="earlier">The partition in whose queue the record has waited, if any.</param>
    public Placement Choose(in ProducerRecord record, Placement? earlier = null)
    {
        FollowMetadata();
        var senders = _senders;
        if (earlier is { } kept && kept.Sender.Topic == senders[0].Topic)
        {
            if (kept.PartitionCount == 0 || kept.PartitionCount == senders.Length)
            {
                return kept;
            }

            // Only the children of a growth to a multiple wait for it. Elsewhere it would follow later records.
            if (senders.Length % kept.PartitionCount != 0)
            {
                return kept with { PartitionCount = 0 };
            }
        }

        return Place(record, senders) ?? new(senders[_sticky.Choose(senders)], PartitionCount: 0, IsSticky: true);
    }

    /// <summary>The record's partition among these; null if any will do.</summary>
    public Placement? Place(in ProducerRecord record, PartitionSender[] senders)
    {
        var chosen = record.Partition ?? _partitioner?.Invoke(record, senders.Length) ?? record switch
        {
            { Key: { } key } => KeyHash.PartitionOf(key.Span, senders.Length),
            { MessageId: { } id } => KeyHash.PartitionOf(Encoding.UTF8.GetBytes(id), senders.Length),
            _ => default(int?),
        };
        if (chosen is not { } partition)
        {
            return null;
        }

        return (uint)partition < (uint)senders.Length
            ? new(senders[partition], record.Partition is null ? senders.Length : 0)
            : throw new ClusterLogException(
                ErrorCode.UnknownPartition,
                PartitionText.NotFound(Name, partition, senders.Length));
    }

    /// <summary>
    /// The partitions as of the next count that this producer has used; null if it knows of none. Records move one
    /// growth at a time, so that they stay ahead of the later records of their keys, which each count has placed.
    /// </summary>
    public PartitionSender[]? FindSendersAfter(TopicBinding binding, int partitionCount)
    {
        FollowMetadata();
        lock (_gate)
        {
            var next = _counts.Find(count => count > partitionCount);
            return binding == _binding && next > 0 ? _senders[..next] : null;
        }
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
                _counts.Clear();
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
        // First, so that no ancestor gets a record by an earlier count once its children exist.
        foreach (var sender in kept)
        {
            sender.Accumulator.OnTopicGrew(partitionCount);
        }

        var divisors = _counts.FindAll(count => partitionCount % count == 0);
        PartitionSender[] added = [.. Enumerable.Range(kept.Length, partitionCount - kept.Length).Select(partition => _makeSender(
            this,
            partition,
            _binding,
            [.. divisors.Select(count => new Placement(kept[partition % count], count))],
            isDue => _sticky.OnBatchClosed(partition, isDue, _senders)))];
        _counts.Add(partitionCount);
        _allSenders = [.. _allSenders, .. added];
        _senders = [.. kept, .. added];
    }
}
