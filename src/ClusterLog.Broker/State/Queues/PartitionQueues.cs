using ClusterLog.Broker.State.Machines;
using ClusterLog.Broker.State.Queues.Pending;
using ClusterLog.Broker.State.Queues.Rescheduling;
using ClusterLog.Broker.State.Queues.Sorting;
using ClusterLog.Protocol;
using ClusterLog.Raft;
using ClusterLog.Replication.Foundation.Clocks;
using ClusterLog.Replication.Shards;

namespace ClusterLog.Broker.State.Queues;

/// <summary>
/// A partition's queues as its replica has them: what is replicated, who asks for something in this turn, and who waits for records.
/// Owned by the shard of the partition's group.
/// </summary>
internal sealed partial class PartitionQueues : IPartitionFeature
{
    /// <summary>An entry with so many changes takes no further request in; the next one does.</summary>
    public const int ChangesMax = 10_000;

    private readonly IQueueHost _partition;
    private readonly IQueueShedder _shedder;
    private readonly Parking<QueueWork> _parked;
    private readonly Queue<QueueWork> _requests = new();
    private UnattendedProposal? _closing;
    private QueueWork? _lastUndelivered;

    public PartitionQueues(IQueueHost partition, IQueueShedder shedder)
    {
        _partition = partition;
        _shedder = shedder;
        Table = new QueueTable { Records = partition.Records };
        _parked = new Parking<QueueWork>(Add);
        _share = SortingShare.Among(partition.Address.Subscriptions.Length);
    }

    /// <summary>The replicated part.</summary>
    public QueueTable Table { get; private set; }

    public SessionLeases SessionLeases => field ??= new(_partition);

    /// <summary>What the changes of the command came to that was applied last.</summary>
    public List<QueueOutcome> Outcomes { get; } = [];

    /// <summary>Whether somebody waits for the end of the turn, or to be known who leads.</summary>
    public bool HasRequests => _requests.Count > 0 || !_parked.IsEmpty;

    /// <summary>Whether leases of undelivered records are about to end, which can make records ready.</summary>
    public bool HasUndelivered => _lastUndelivered is { IsAnswered: false };

    /// <summary>The bytes of a record of the partition, on average and at least 1.</summary>
    public long RecordBytes => Math.Max(1, _partition.SizeBytes / Math.Max(1, _partition.SizedOffsets));

    /// <summary>Which records queues may deliver, as of the entry that was applied last.</summary>
    public QueueBounds Bounds => new(_partition.StartOffset, _partition.HighWatermark, _partition.DeliveriesFrom)
    {
        Hidden = _partition.Hidden,
    };

    /// <summary>The current time in Unix milliseconds.</summary>
    public long UnixNow => _partition.UnixNow;

    private Replica Replica => _partition.Replica;

    // At least 1: a request can arrive before the partition has heard of its subscription.
    private int SubscriptionCount => Math.Max(1, _partition.Address.Subscriptions.Length);

    /// <summary>The queues of a partition, where a shard's replica leads it and serves; else null.</summary>
    public static PartitionQueues? LedOn(Shard shard, GroupId group) =>
        shard.Find(group) is { IsReadyToServe: true, Machine: IQueueHost partition } ? partition.Queues : null;

    /// <summary>The state was replaced by one that was captured.</summary>
    public void Restore(QueueTable table)
    {
        (Table, table.Records) = (table, _partition.Records);
        DropBacklogs();
        _notes.Clear();
    }

    /// <inheritdoc cref="QueueTable.Install"/>
    public void Install(QueueTable copy)
    {
        Table.Install(copy, _partition.StartOffset);
        DropBacklogs();
        LookSoon();
    }

    /// <summary>A command was committed.</summary>
    public void Apply(LogEntry entry, QueueCommand command)
    {
        Outcomes.Clear();
        Table.Apply(entry.Index, command, Bounds, Outcomes);
        FreeKeys();
        Count();
        ForgetSought(command);
        ContinueDiscards(command);
        for (var i = 0; i < command.Changes.Count; i++)
        {
            if (command.Changes[i] is OpenChange open && IsGone(open.Subscription))
            {
                // The metadata said so while this was under way.
                LookSoon();
            }
            else if (command.Changes[i] is DelayChange delay)
            {
                OnDelayChanged(delay, Outcomes[i].Delay);
            }
        }
    }

    /// <summary>Records below an offset are deleted.</summary>
    public void OnTrimmed(long start)
    {
        Table.TrimTo(start);
        FreeKeys();
        Count();
    }

    /// <summary>A run of entries is applied, whatever they were: some records may be ready by that.</summary>
    public void OnApplied()
    {
        WakeReceivers();
        CallSorter();
        CallCourier();
        LookForExcess();
        LookForAbandoned();
    }

    /// <summary>Another replica leads, or this one does in another term: what it knew of the order of records may be wrong.</summary>
    public void OnLeaderChanged(bool leads)
    {
        DropBacklogs();
        _notes.Clear();
        _goesBackAt = LogIndex.Zero;
        Owed.OnLeaderChanged();
        OnMetadataChanged();
    }

    /// <summary>
    /// Another replica leads, or the metadata describes the partition anew: whoever waits has to look again, and some subscriptions may
    /// be deleted.
    /// </summary>
    public void OnMetadataChanged()
    {
        _trends.Clear();
        _gates.Keys.Concat(_descendantGates.Keys).Where(IsGone).ToList().ForEach(DropGates);
        DropChangedBacklogs();
        WakeAllReceivers();
        LookSoon();
        CallCourier();
    }

    /// <summary>Where this replica leads: drops the queues whose subscriptions are deleted.</summary>
    public void OnDue(long nowMilliseconds)
    {
        _shedder.Shed();
        ReleaseAbandoned(nowMilliseconds);
        QueueChange[] gone = [.. Table.Queues.Where(queue => IsGone(queue.Subscription)).Select(static queue => new CloseChange(queue.Subscription))];
        if (gone.Length == 0 || !Replica.Leads)
        {
            return;
        }

        if (Replica.IsReadyToServe && _closing is not { IsAnswered: false })
        {
            _closing = new UnattendedProposal { DeadlineMilliseconds = nowMilliseconds + QueueWork.CommitMilliseconds };
            Propose(_closing, gone);
        }

        // Until they are gone, or another leads.
        Replica.CallAt(nowMilliseconds + 1);
    }

    /// <summary>Takes a request in, for the end of the turn; while leadership moves, it waits for that.</summary>
    public void Add(QueueWork work)
    {
        if (IsServing && Replica.Services.Clock.Trust == ClockTrust.None)
        {
            work.Fail(
                ErrorCode.LeaderNotAvailable, $"{work.Address} is waiting for the brokers to compare their clocks.");
        }
        else if (IsServing && Replica.Services.Clock.DeadlineRefusal is { } refusal && work.SetsDeadline)
        {
            work.Fail(ErrorCode.LeaderNotAvailable, refusal);
        }
        else if (IsServing)
        {
            if ((!work.IsAdministrative || _partition.Admits(work)) && work.Begin(this))
            {
                _requests.Enqueue(work);
                _lastUndelivered = work.EndsUndelivered ? work : _lastUndelivered;
            }
        }
        else if (!_parked.TryPark(Replica, work))
        {
            work.Redirect(Replica.Leader, Replica.Term);
        }
    }

    /// <summary>At the end of a turn: one entry for all that was asked for in it, save for what needs its own.</summary>
    public void Propose(long nowMilliseconds)
    {
        _parked.Serve(Replica, _partition.Address, nowMilliseconds);
        if (!IsServing)
        {
            // Leadership has gone, or begun to, after they came.
            for (var left = _requests.Count; left > 0; left--)
            {
                Add(_requests.Dequeue());
            }
        }

        while (_requests.Count > 0)
        {
            _shedder.ShedBeforeLeases();
            ProposeNext();
        }
    }

    /// <summary>Whether a subscription is deleted, as far as this replica knows.</summary>
    public bool IsGone(LogIndex subscription) =>
        subscription <= _partition.Address.SubscriptionsAt
        && _partition.Address.FindSubscription(subscription) is null;

    private bool IsServing => _partition.IsServing;

    private void LookSoon()
    {
        if (Table.Count > 0)
        {
            Replica.CallSoon();
        }
    }

    private void ProposeNext()
    {
        var proposal = new QueueProposal(this);
        try
        {
            ProposeOrRefuse(proposal, proposal.Collect(_requests));
        }
        catch (Exception)
        {
            // The replica stops, and these requests are in none of the queues that it then fails.
            proposal.Abandon();
            throw;
        }
    }

    private void ProposeOrRefuse(QueueProposal proposal, List<QueueChange> changes)
    {
        if (changes.Count == 0 && _notes.Count == 0)
        {
            // All of it was refused.
            Outcomes.Clear();
            proposal.Complete();
            return;
        }

        Propose(proposal, changes);
        if (changes.Exists(static change => change is SeekChange or SettleChange { Verb: SettleVerb.Redeliver }
            or PositionChange or ClaimChange { Claim.Forces: true } or DelayChange { Cancels: false }))
        {
            // One that was refused stands nowhere, and leaves those before it under way.
            _goesBackAt = LogIndex.Max(_goesBackAt, proposal.Index);
        }
    }

    private void Propose(Proposal proposal, IReadOnlyList<QueueChange> changes) => Replica.Propose(
        proposal,
        EntryKind.Command,
        offsetCount: 0,
        maxTimestamp: 0,
        new QueueCommand(UnixNow, changes) { Notes = TakeNotes() }.Encode());

    // One replica alone, so that the cluster's sum is that of the records. A mirror trims what its source has finished.
    private void Count()
    {
        if (Replica is { AppliesOwnEntries: true } && !_partition.Address.Config.IsMirror)
        {
            Replica.Host().Metrics.QueuesChanged(Table.Counts);
        }
    }
}
