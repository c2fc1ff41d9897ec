using ClusterLog.Broker.State.Machines;
using ClusterLog.Broker.State.MessageIds;
using ClusterLog.Broker.State.Queues;
using ClusterLog.Broker.State.Retention;
using ClusterLog.Broker.State.Transactions;
using ClusterLog.Protocol;
using ClusterLog.Raft;
using ClusterLog.Replication.Shards;

namespace ClusterLog.Broker.State.Partitions;

/// <content>The state that is created on first use: queues, message ids, transactions and mirroring.</content>
internal sealed partial class Partition : ITransactionLog<HoldTrimCommand>
{
    private PartitionQueues? _queues;
    private ArrivalRate? _arrivals;
    private MessageIdIndex? _messageIds;
    private PartitionMirror? _mirror;

    /// <summary>
    /// The offset of the first batch that says how its records are to be delivered, or is part of a transaction; <see cref="long.MaxValue"/>
    /// before there is any. From there on no record is handed out as work that nobody has looked at. Replicated.
    /// </summary>
    public long DeliveriesFrom { get; private set; } = long.MaxValue;

    /// <summary>Made when they are first needed: most partitions have none.</summary>
    public PartitionQueues Queues => _queues ??= new PartitionQueues(this, new QueueShedder(this));

    /// <inheritdoc/>
    public DueLength DueLength => field ??= new DueLength(this);

    /// <summary><see cref="Queues"/> if it exists, without creating it.</summary>
    public PartitionQueues? ExistingQueues => _queues;

    /// <summary>The queues that exist, without creating <see cref="Queues"/>.</summary>
    public IReadOnlyCollection<PartitionQueue> OpenQueues => _queues?.Table.Queues ?? [];

    /// <summary>The records behind the start that are deleted: all subscriptions were done with them, or they expired. Replicated.</summary>
    public FreedOffsets Freed => _queues?.Table.Freed ?? FreedOffsets.None;

    /// <summary>
    /// Below this offset they may be taken out of the log. Not where message ids count still, which are read from there after a start.
    /// </summary>
    public long ThinnableTo => Math.Min(MessageIdsFrom, Math.Max(StartOffset, Freed.End));

    /// <summary>How many records have come in the last minute, while there were subscriptions.</summary>
    public long ProducedLastMinute => _arrivals?.LastMinute(UnixNow) ?? 0;

    /// <summary>The cluster time for leases and delays, in Unix milliseconds.</summary>
    public long UnixNow => Replica.Services.Clock.EarliestMs;

    /// <inheritdoc/>
    public long DelaysEnd => Delays.End;

    /// <inheritdoc/>
    public long ConfirmedNow => Replica.Services.Clock.ConfirmedMs;

    /// <summary>Whether any message id is still within the deduplication window.</summary>
    public bool HasMessageIds => Address.Config.DeduplicationMs > 0 && _messageIds is { Span.IsEmpty: false };

    /// <summary>Made when the first id comes: most partitions have none.</summary>
    public MessageIdIndex MessageIds => _messageIds ??= Begin(new MessageIdSpan());

    /// <summary>The index if it exists, without creating it.</summary>
    public MessageIdIndex? ExistingMessageIds => _messageIds;

    /// <summary>The first offset whose message id is still needed; <see cref="long.MaxValue"/> for none.</summary>
    public long MessageIdsFrom => _messageIds?.Span is { IsEmpty: false } ids ? ids.From : long.MaxValue;

    /// <inheritdoc cref="BatchAppender.Producers"/>
    public ProducerTable Producers => _appender.Producers;

    /// <summary>Created on first use.</summary>
    public PartitionMirror Mirror => _mirror ??= new PartitionMirror(this);

    /// <inheritdoc cref="PartitionMirror.Progress"/>
    public MirrorProgress? MirrorProgress => _mirror?.Progress;

    /// <summary>Null until a link has read the partition.</summary>
    public TermHistory? Terms { get; private set; }

    /// <inheritdoc/>
    public long SizedOffsets => HighWatermark - (MirrorProgress?.Origin ?? 0);

    /// <summary>Null until record ids are first used.</summary>
    public PartitionIds? Ids { get; private set; }

    /// <summary>Null until the first transaction.</summary>
    public PartitionTransactions? Transactions { get; private set; }

    /// <summary>The last stable offset: no record below it belongs to an open transaction.</summary>
    public long StableOffset => Transactions?.Oldest is { } oldest ? Math.Max(oldest.Ranges[0].First, StartOffset) : HighWatermark;

    /// <summary>The last entry before the first batch of an open transaction.</summary>
    public LogIndex StableIndex => Transactions?.Oldest?.FirstIndex.Previous ?? Replica.Applied;

    public AbortedOffsets Aborted => Transactions?.Aborted ?? default;

    public TransactionResult LastTransactionResult => Transactions!.LastResult;

    /// <inheritdoc/>
    public bool Admits(Waiting write)
    {
        if (Address.Config.IsDemoted)
        {
            write.Fail(ErrorCode.ReadOnlyMirror, Address.DescribeReadOnly());
            return false;
        }

        // A link has read this partition, so a failover may have demoted it while this broker was down. Replicas are
        // assigned their voters once the metadata has caught up.
        if (Terms is not null && Replica.AssignedVoters.IsEmpty)
        {
            write.Fail(ErrorCode.MetadataNotAvailable, $"{Address} waits for this broker's metadata to catch up.");
            return false;
        }

        return (_mirror is null && !Address.Config.IsMirror) || Mirror.Admits(write);
    }

    /// <inheritdoc/>
    public HiddenOffsets? Hidden => Ids?.Hidden;

    /// <summary>Applies the record ids that a backup or a link has read in another cluster.</summary>
    public void ImportIds(StoredIds? copy)
    {
        if (copy is not null && Ids is not null)
        {
            Ids.Import(copy);
            ApplyTrim(new TrimCommand(copy.Marks[0].Offset));
        }
    }

    /// <summary>As <see cref="Admits"/>, for a batch.</summary>
    public bool AdmitsRecords(Waiting write)
    {
        if (Address.Config.IsRetired)
        {
            write.Fail(ErrorCode.UnknownTopic, $"Topic '{Address.Config.RetiredFrom}' was deleted.");
            return false;
        }

        if (!Address.Subscriptions.IsEmpty && Replica.Host().IsSealed(Address.Topic))
        {
            write.Fail(ErrorCode.LeaderNotAvailable, $"{Address} is about to be deleted if it is empty.");
            return false;
        }

        return Admits(write);
    }

    public void Propose(Proposal proposal, ParticipantCommand command) => (Transactions ??= new()).Propose(this, proposal, command);

    public void Propose(Proposal proposal, HoldAcksCommand command)
    {
        // Also keeps the command out of logs below its feature level.
        if (Transactions?.Ledger.WorkOf(command.Producer) is null && TransactionResult.NotOpen(command.Producer) is var refusal)
        {
            proposal.Fail(refusal.Error, refusal.Message!);
            return;
        }

        Replica.Propose(proposal, EntryKind.Command, offsetCount: 0, maxTimestamp: 0, (command with { Now = UnixNow }).Encode());
    }

    public void Propose(Proposal proposal, HoldTrimCommand command)
    {
        if (Admits(proposal))
        {
            Replica.Propose(proposal, EntryKind.Command, offsetCount: 0, maxTimestamp: 0, command.Encode());
        }
    }

    private MessageIdIndex Begin(MessageIdSpan span)
    {
        var index = new MessageIdIndex(this, span, _archive) { IsAborted = offset => Aborted.Contains(offset) };
        if (Replica is not null)
        {
            index.Start();
        }

        return index;
    }
}
