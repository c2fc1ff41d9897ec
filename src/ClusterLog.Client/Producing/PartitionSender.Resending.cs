using ClusterLog.Protocol;
using ClusterLog.Protocol.Batches;

namespace ClusterLog.Client.Producing;

/// <content>
/// Records that are known not to be stored, and so may be sent under other sequences or, when the topic has grown, to
/// other partitions. A child sends nothing while such records may still come from its ancestors.
/// </content>
internal sealed partial class PartitionSender
{
    private HashSet<PartitionSender>? _heldChildren;
    private bool _hasPassedAncestors;

    /// <summary>The producer of its topic.</summary>
    public required TopicProducer Owner { private get; init; }

    /// <summary>Where this producer has placed the partition's keys before it was added, by each count.</summary>
    public required Placement[] Ancestors { get; init; }

    /// <summary>
    /// Gives the batches in flight, none of which is stored, consecutive sequences under a new producer id.
    /// </summary>
    private bool TryReseal(long now, out long wakeAt)
    {
        if (_isSequenceBroken)
        {
            (_spentIdentity, _identity) = (_identity ?? _spentIdentity, null);
            (_nextSequence, _isSequenceBroken) = (0, false);
        }

        wakeAt = long.MaxValue;
        if (_inFlight.Count > 0 && !TryGetIdentity(now, out wakeAt))
        {
            return false;
        }

        foreach (var batch in _inFlight)
        {
            batch.Seal(_identity!, _options.Idempotent ? _nextSequence : -1, _sealedBatches++);
            _nextSequence = ProducerSequence.Add(_nextSequence, batch.Count);
        }

        _mustReseal = false;
        return true;
    }

    /// <summary>
    /// A batch names no higher count than the one that it follows. If that one is refused as stale, no delayed copy of
    /// this one can be stored either, so their sequences are free again. A transaction could not get a new producer id.
    /// </summary>
    private int CountToName(ProducerBatch batch)
    {
        var before = _inFlight.Count > 0 ? _inFlight[^1].NamedCount : 0;
        var isLower = before > 0 && (batch.PartitionCount == 0 || before < batch.PartitionCount);
        return isLower ? before : batch.PartitionCount;
    }

    /// <summary>
    /// Takes back the oldest batch, which was refused as stale, and all behind it. Does nothing until the metadata has
    /// the new count: the batches are then sent and refused again.
    /// </summary>
    private void Repartition()
    {
        var stale = _inFlight[0];
        if (Owner.FindSendersAfter(Topic, stale.NamedCount) is not { } senders)
        {
            return;
        }

        // A resealing starts again at sequence 0 by itself.
        if (!_mustReseal)
        {
            _nextSequence = stale.BaseSequence;
        }

        List<ProducerBatch> batches = [.. _inFlight];
        _inFlight.Clear();
        while (Accumulator.TakeOpenedBefore(long.MaxValue) is { } queued)
        {
            batches.Add(queued);
        }

        var repartitioning = new Repartitioning(Owner, this, stale.NamedCount, senders);
        foreach (var batch in batches)
        {
            if (!repartitioning.TryCopy(batch))
            {
                Report(batch, null, new(ErrorCode.CorruptBatch, $"A batch for {_partition} is corrupt in memory."));
            }
        }

        foreach (var (failed, error) in repartitioning.Failures)
        {
            Report(failed, null, error);
            failed.Release();
        }

        // In this order, a flush finds each record in its old or its new batch, or sees that it must look again.
        repartitioning.Requeue();
        _counters.CountMove();
        foreach (var batch in batches)
        {
            batch.MarkSettled();
            Accumulator.Release(batch);
        }
    }

    /// <summary>Whether an ancestor has older records that may belong here. It then wakes this sender.</summary>
    private bool IsHeldByAncestor()
    {
        if (_hasPassedAncestors)
        {
            return false;
        }

        foreach (var (ancestor, count, _) in Ancestors)
        {
            if (ancestor.Accumulator.HasPlacedBy(count))
            {
                (ancestor._heldChildren ??= []).Add(this);
                return true;
            }
        }

        // The ancestors take no more records by these counts.
        _hasPassedAncestors = true;
        return false;
    }

    private void WakeHeldChildren()
    {
        if (_heldChildren is null)
        {
            return;
        }

        foreach (var child in _heldChildren)
        {
            _loop.Wake(child);
        }

        _heldChildren = null;
    }
}
