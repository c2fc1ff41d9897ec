using ClusterLog.Broker.Foundation.Telemetry;
using ClusterLog.Broker.State.Queues.Pending;
using ClusterLog.Broker.State.Queues.Rescheduling;
using ClusterLog.Protocol;
using ClusterLog.Raft;

namespace ClusterLog.Broker.State.Queues;

/// <summary>All queues of a partition: the same on all replicas at the same entry. Owned by the shard of its group.</summary>
internal sealed partial class QueueTable
{
    private readonly SortedDictionary<LogIndex, PartitionQueue> _queues = [];

    /// <summary>How many queues there are.</summary>
    public int Count => _queues.Count;

    /// <summary>The queues, by the id of their subscription.</summary>
    public IReadOnlyCollection<PartitionQueue> Queues => _queues.Values;

    /// <summary>Whether any queue has had named consumers, which needs feature level 30.</summary>
    public bool HasPending => Queues.Any(static queue => queue.Pending is not null);

    /// <summary>The offset after the partition's last batch with expiry times; 0 for none.</summary>
    public long ExpiriesEnd { get; set; }

    /// <summary>Keeps empty offsets out of <see cref="Counts"/>. No part of the state.</summary>
    public RecordCounter? Records
    {
        get;
        set
        {
            field = value;
            foreach (var queue in _queues.Values)
            {
                queue.Records = value;
            }
        }
    }

    /// <summary>What the last <see cref="Apply"/> or <see cref="TrimTo"/> did. No part of the state.</summary>
    public QueueCounts Counts { get; private set; }

    /// <summary>Keys that it let go of, by subscription. Some may be held again. No part of the state.</summary>
    public List<(LogIndex Subscription, ulong Key)> FreedKeys { get; } = [];

    /// <summary>The queue of a subscription; null where there is none.</summary>
    public PartitionQueue? Find(LogIndex subscription) => _queues.GetValueOrDefault(subscription);

    /// <summary>Adds the queue of a subscription that has none here.</summary>
    public void Add(PartitionQueue queue)
    {
        _queues.Add(queue.Subscription, queue);
        (queue.Freed, queue.Records) = (Freed, Records);
        queue.Delays = Delays;
    }

    /// <summary>Applies a committed command.</summary>
    /// <param name="index">That of its entry.</param>
    /// <param name="command">What is to change.</param>
    /// <param name="bounds">Those of the partition.</param>
    /// <param name="outcomes">Gets what each change came to, in their order, behind what it holds already.</param>
    public void Apply(LogIndex index, QueueCommand command, in QueueBounds bounds, List<QueueOutcome> outcomes)
    {
        Forget();
        for (var i = 0; i < command.Changes.Count; i++)
        {
            outcomes.Add(command.Changes[i] switch
            {
                DelayChange delay => DelayRules.Apply(this, delay, command.Now, bounds),
                SettleChange settle when RedeliversCancelled(settle) => new(ErrorCode.OffsetOutOfRange, []),
                DiscardChange discard => Change(index, WithoutCancelled(discard), command.Now, bounds),
                var other => Change(index, other, command.Now, bounds),
            });
        }
    }

    /// <summary>The partition begins at a later offset now.</summary>
    public void TrimTo(long start)
    {
        Forget();
        foreach (var queue in _queues.Values)
        {
            queue.TrimTo(start);
            Note(queue);
        }

        Freed = Freed.From(start);
        Delays?.TrimTo(start);
    }

    private QueueOutcome Change(LogIndex index, QueueChange change, long now, in QueueBounds bounds)
    {
        if (change is OpenChange open)
        {
            Open(open, bounds.StartOffset);
        }

        if (Find(change.Subscription) is not { } queue)
        {
            var needsQueue = change is LeaseChange or SettleChange or SortChange or PendingChange;
            return new QueueOutcome(needsQueue ? ErrorCode.UnknownSubscription : ErrorCode.None, []);
        }

        var outcome = new QueueOutcome(ErrorCode.None, []);
        switch (change)
        {
            case CloseChange:
                _queues.Remove(queue.Subscription);
                break;
            case LeaseChange lease:
                var leases = new List<QueueLease>(capacity: 1);
                queue.Lease(lease, index.Value, now, bounds.PlainEnd, leases);
                outcome = outcome with { Leases = leases };
                break;
            case SettleChange settle:
                outcome = outcome with { Error = queue.Settle(settle, now, bounds.StartOffset) };
                break;
            case ExplainChange explain:
                explain.Apply(queue.Runs, _queues.Values.Sum(static other => other.Runs.DetailsBytes));
                break;
            case CopiedChange copied:
                queue.Copied(copied.Letter, copied.IsParked, copied.RetryAt, copied.Count);
                break;
            case SeekChange seek when Find(seek.Source) is { } source:
                queue.CopyUnfinished(source, seek.KeepsLetters);
                break;
            case SeekChange { SkipsEarlier: true } seek:
                queue.SkipTo(Math.Clamp(seek.Offset, bounds.StartOffset, bounds.HighWatermark), seek.KeepsLetters);
                break;
            case SeekChange seek:
                queue.Seek(Math.Clamp(seek.Offset, bounds.StartOffset, bounds.HighWatermark), skipsEarlier: false);
                break;
            case ShedChange shed:
                queue.Shed(shed, bounds.HighWatermark);
                break;
            case DiscardChange discard:
                outcome = outcome with { Discarded = queue.Discard(discard, now, bounds.HighWatermark) };
                break;
            case SortChange sort:
                outcome = outcome with { Error = queue.Sort(sort, bounds.HighWatermark) };
                break;
            case PendingChange pending:
                outcome = new PendingRules(queue, bounds, index.Value, now).Apply(pending);
                break;
        }

        queue.Rates.Add(Note(queue), now);
        return outcome;
    }

    private void Open(OpenChange open, long start)
    {
        if (Find(open.Subscription) is { } queue)
        {
            queue.TrimTo(start);
            return;
        }

        // UnopenedWork has counted what was deleted until now.
        Add(new PartitionQueue(open.Subscription, Math.Max(open.Start, start)));
    }

    private void Forget()
    {
        Counts = default;
        FreedKeys.Clear();
    }

    private QueueCounts Note(PartitionQueue queue)
    {
        var counts = queue.TakeCounts();
        Counts += counts;
        foreach (var key in queue.Runs.FreedKeys)
        {
            FreedKeys.Add((queue.Subscription, key));
        }

        queue.Runs.FreedKeys.Clear();
        return counts;
    }
}
