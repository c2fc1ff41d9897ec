using ClusterLog.Broker.State.Machines;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Messages;
using ClusterLog.Replication.Foundation;
using ClusterLog.Replication.Foundation.Threads;

namespace ClusterLog.Broker.State.Queues;

/// <summary>Settles leased records of a subscription in one partition. To repeat it does no harm.</summary>
/// <param name="address">The partition.</param>
/// <param name="subscription">Whose queue it is.</param>
/// <param name="items">What is to become of which records; judged in this order.</param>
/// <param name="random">For the pauses of what has failed, or null for no jitter. Used on the shard's thread.</param>
internal sealed class SettleWork(
    PartitionInfo address, SubscriptionInfo subscription, IReadOnlyList<SettledItem> items, Random? random)
    : QueueWork(address)
{
    /// <summary>
    /// The most changes of one request: a failure takes one for each run of records that have failed equally often. The items
    /// beyond are to be sent again.
    /// </summary>
    private const int ChangesMax = 2 * PartitionQueues.ChangesMax;

    private readonly Promise<ErrorCode[]> _answer = new();
    private readonly ErrorCode[] _errors = new ErrorCode[items.Count];

    // For each change, the item that it is of.
    private readonly List<int> _itemOf = new(items.Count);
    private PartitionQueues? _queues;
    private List<int>? _outdated;
    private bool _hasRoomForReasons;

    /// <summary>The error of each item, in their order; none for those that are settled.</summary>
    /// <exception cref="BrokerException">
    /// The request as a whole has failed: NotLeader and the like (surely not done), or RequestTimedOut (outcome unknown).
    /// </exception>
    public Task<ErrorCode[]> Answer => _answer.Task;

    /// <summary>With the answer: the indexes of the acks that left records in the queue.</summary>
    public IReadOnlyList<int> Outdated => _outdated ?? (IReadOnlyList<int>)[];

    /// <summary>Whether the queue is to remember why records fail; not while a replica may be of a version that cannot.</summary>
    public bool KeepsReasons { get; init; } = true;

    /// <summary>
    /// The priorities of the records that are to be delivered again, by offset, as far as they were read.
    /// </summary>
    public IReadOnlyDictionary<long, byte>? Priorities { get; init; }

    /// <summary>Takes the exceptions of the records that die.</summary>
    public FailureDetails? Details { get; init; }

    /// <summary>Whether those exceptions also become replicated state, which needs feature level 38.</summary>
    public bool ReplicatesDetails { get; init; }

    /// <summary>Exceptions are large, and only those of one request are sure to fit into an entry.</summary>
    public override bool NeedsOwnEntry => ReplicatesDetails && items.Any(static item => item.Details.Length > 0);

    /// <inheritdoc/>
    public override bool SetsDeadline => items.Any(static item =>
        item is { Verb: SettleVerb.Extend } or { Verb: SettleVerb.Release or SettleVerb.Fail, DelayMs: not 0 });

    /// <inheritdoc/>
    public override bool IsAdministrative =>
        items.Any(static item => item.Verb is SettleVerb.Redeliver or SettleVerb.Drop);

    /// <inheritdoc/>
    public override void AddChanges(PartitionQueues queues, long unixNow, List<QueueChange> changes)
    {
        _queues = queues;
        var queue = queues.Table.Find(subscription.Id);
        _hasRoomForReasons = queue is not null && queues.HasRoomForReasons(queue);
        for (var i = 0; i < items.Count; i++)
        {
            var before = changes.Count;
            _errors[i] = _itemOf.Count >= ChangesMax ? ErrorCode.TooManyRequests : Refuse(items[i], queue, queues);
            if (_errors[i] == ErrorCode.None)
            {
                AddChanges(items[i], queue!, unixNow, changes);
                if (ReplicatesDetails && ExplainChange.For(items[i], subscription, queue!.Runs) is { } explanation)
                {
                    changes.Add(explanation);
                }
            }

            for (var change = before; change < changes.Count; change++)
            {
                _itemOf.Add(i);
            }
        }
    }

    /// <inheritdoc/>
    public override void Take(ReadOnlySpan<QueueOutcome> outcomes)
    {
        for (var change = 0; change < outcomes.Length; change++)
        {
            ref var error = ref _errors[_itemOf[change]];
            error = error == ErrorCode.None ? outcomes[change].Error : error;
            var mayBeEarly = error == ErrorCode.None && subscription.Settings.RedeliversRestOfKey;
            if ((error == ErrorCode.LeaseLost || mayBeEarly) && items[_itemOf[change]] is { Verb: SettleVerb.Ack } ack
                && _queues!.Table.Find(subscription.Id)?.HasUnfinished(ack.Offset, ack.Offset + ack.Count) is true)
            {
                (_outdated ??= []).Add(_itemOf[change]);
            }
        }
    }

    protected override void OnCompleted()
    {
        for (var i = 0; i < items.Count; i++)
        {
            if (items[i].Details.Length > 0 && _errors[i] == ErrorCode.None)
            {
                ReportDetails(items[i]);
            }
        }

        _answer.TryGive(_errors);
    }

    protected override void OnFailed(ErrorCode code, string message) =>
        _answer.TryFail(new BrokerException(code, message) { Leader = Leader });

    private static bool IsDelay(int milliseconds) => milliseconds is >= 0 and <= (int)SubscriptionSettings.DurationMsMax;

    private static string Shorten(string reason) => ShortText.Cut(reason, QueueRun.ReasonBytesMax);

    /// <summary>How many of an item's records are not new. Where a seek has gone back, the others come again without being asked for.</summary>
    private static int CountOld(SettledItem item, PartitionQueue queue) => (int)Math.Clamp(queue.Next - item.Offset, 0, item.Count);

    // Records with equal due times are leased by offset. The time 0 marks redriven ones.
    private long DueAt(long unixNow, long delayMs) => delayMs == 0 && subscription.Settings.Policy.RequeuesByOffset is true ? 1 : unixNow + delayMs;

    private void ReportDetails(SettledItem item)
    {
        List<QueueRun> runs = [];
        _queues?.Table.Find(subscription.Id)?.Runs.Peek(item.Offset, item.Offset + item.Count, runs);
        foreach (var run in runs.Where(static run => run.State == RunState.Dead))
        {
            var text = ShortText.Cut(item.Details, SettledItem.DetailsBytesMax);
            for (var letter = run.At; letter < run.At + run.Count; letter++)
            {
                Details?.Add(new(Address.Group, subscription.Id, letter), text);
            }
        }
    }

    private ErrorCode Refuse(SettledItem item, PartitionQueue? queue, PartitionQueues queues)
    {
        var isValid = item is { Count: >= 1, Offset: >= 0 } && item.Offset <= long.MaxValue - item.Count && item.Verb switch
        {
            SettleVerb.Ack or SettleVerb.Return => true,
            SettleVerb.Isolate => queues.CanIsolate,
            SettleVerb.Release or SettleVerb.Extend => IsDelay(item.DelayMs),
            SettleVerb.Fail => item.DelayMs == -1 || IsDelay(item.DelayMs),
            SettleVerb.Reject => subscription.Settings.KeepsRejected,
            SettleVerb.Redeliver or SettleVerb.Drop => item.Token == 0,
            _ => false,
        };
        return !isValid ? ErrorCode.InvalidArgument
            : item.Verb is SettleVerb.Redeliver or SettleVerb.Drop ? RefuseOfLetters(item, queue, queues)
            : queue is null ? ErrorCode.LeaseLost
            : ErrorCode.None;
    }

    /// <summary>Of records whose dead letters somebody has read.</summary>
    private ErrorCode RefuseOfLetters(SettledItem item, PartitionQueue? queue, PartitionQueues queues)
    {
        // What is freed does not come again, not even where the queue has gone back to before it.
        var heldTo = Math.Min(queues.Bounds.HighWatermark, queues.Table.Freed.FirstFrom(item.Offset));
        if (queue is null || (item.Verb == SettleVerb.Redeliver && (item.Offset + item.Count > heldTo || queues.HasUncommitted(item.Offset, item.Offset + item.Count))))
        {
            return ErrorCode.OffsetOutOfRange;
        }

        List<QueueRun> runs = [];
        queue.Runs.Peek(item.Offset, item.Offset + item.Count, runs);
        var added = item.Verb == SettleVerb.Redeliver ? CountOld(item, queue) - runs.Sum(static run => run.Count) : 0;

        // A letter is in its topic a little before that is noted here, and only then can be said what is to become of the record.
        return runs.Exists(static run => run.State == RunState.Dead)
            || (added > 0 && queue.Runs.Records + added > queues.LimitsOf(subscription).OutstandingMax)
                ? ErrorCode.TooManyRequests
                : ErrorCode.None;
    }

    private void AddChanges(SettledItem item, PartitionQueue queue, long unixNow, List<QueueChange> changes)
    {
        if (item.Verb == SettleVerb.Fail)
        {
            AddFailures(item, queue, unixNow, changes);
            return;
        }

        if (item.Verb == SettleVerb.Drop && queue.Runs.Parked == 0)
        {
            // Nothing to do, and no entry that earlier versions could not read.
            return;
        }

        var count = item.Verb == SettleVerb.Redeliver ? CountOld(item, queue) : item.Count;
        if (count == 0)
        {
            // The caller removes the letters after this answer, and a deposed leader may not know that the records
            // have died. Opening an open queue changes nothing, but its commit proves that this replica leads.
            changes.Add(new OpenChange(subscription.Id, subscription.StartOf(Address)));
            return;
        }

        // Older replicas cannot read Return.
        var verb = item.Verb == SettleVerb.Return && !_queues!.HasQueueModel ? SettleVerb.Release : item.Verb;
        var at = item.Verb switch
        {
            SettleVerb.Return => DueAt(unixNow, delayMs: 0),
            SettleVerb.Release => DueAt(unixNow, item.DelayMs),
            SettleVerb.Extend => unixNow + item.DelayMs,
            _ => 0,
        };
        changes.Add(new SettleChange(
            subscription.Id,
            item.Offset,
            count,
            item.Token,
            verb,
            at,
            FailuresMax: 0,
            item.Verb == SettleVerb.Reject ? Shorten(item.Reason) : string.Empty)
        {
            KeepsToken = item.Verb == SettleVerb.Release && _queues!.HasQueueModel,
            KeepsKeyOrder = item.Verb == SettleVerb.Ack && subscription.Settings.RedeliversRestOfKey,
            Priority = item.Verb == SettleVerb.Redeliver && count == 1 ? PriorityOf(item.Offset) : null,
        });
    }

    /// <summary>The priority that a redriven record keeps; null if the queue does not go by priorities.</summary>
    private byte? PriorityOf(long offset) =>
        _queues is { HasQueueModel: true, Priorities.End: > 0 } && subscription.Settings.Order == QueueOrder.Strict
        && Priorities is not null && Priorities.TryGetValue(offset, out var priority)
            ? priority
            : null;

    /// <summary>
    /// How long a record pauses depends on how often it has failed, so each run gets a change of its own. Should it be another run by
    /// the time that the change is applied, it has another lease, and the change has no effect.
    /// </summary>
    private void AddFailures(SettledItem item, PartitionQueue queue, long unixNow, List<QueueChange> changes)
    {
        List<QueueRun> runs = [];
        queue.Runs.Peek(item.Offset, item.Offset + item.Count, runs);
        var first = item.Offset;
        var reason = Shorten(item.Reason);
        foreach (var run in runs)
        {
            // What lies before it is settled already, which its own change finds out.
            Add(run.First, failures: 0);

            // A repeated failure was counted the first time.
            Add(run.End, run.State == RunState.Waiting ? Math.Max(0, run.Failures - 1) : run.Failures);
        }

        Add(item.Offset + item.Count, failures: 0);

        void Add(long end, int failures)
        {
            if (end > first)
            {
                var pause = item.DelayMs >= 0
                    ? item.DelayMs
                    : subscription.Settings.PauseAfter(failures + 1, random?.NextDouble() ?? 0);
                changes.Add(new SettleChange(
                    subscription.Id,
                    first,
                    (int)(end - first),
                    item.Token,
                    SettleVerb.Fail,
                    DueAt(unixNow, pause),
                    subscription.Settings.FailuresMax,
                    reason)
                {
                    KeepsReason = KeepsReasons && _hasRoomForReasons && reason.Length > 0,
                    KeepsToken = _queues!.HasQueueModel,
                });
                first = end;
            }
        }
    }
}
