using ClusterLog.Broker.State.Keys;
using ClusterLog.Broker.State.MessageIds;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.State.Quotas;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Batches;
using ClusterLog.Raft;
using ClusterLog.Replication.Shards;
using ClusterLog.Storage.Payloads;

namespace ClusterLog.Broker.State.Partitions;

/// <summary>
/// One batch on its way through its partition's shard (steps 8 to 13): the work that proposes it, and the proposal that
/// waits for its commit. Whoever has posted it does not touch it again: it may be used for another batch.
/// </summary>
internal sealed partial class ProduceWork : Proposal, IMessageIdWork
{
    // Null once it is answered: the reply may be another request's from then on.
    private IProduceReply? _reply;
    private Spares<ProduceWork>? _home;
    private List<ProduceWork>? _retries;
    private (ReplicaId Replica, Term Term) _leader;
    private Partition? _partition;

    /// <param name="batch">The batch's bytes, owned by this work from now on; its CRC and counts have been checked.</param>
    public ProduceWork(PartitionInfo address, Memory<byte> batch, in RecordBatchHeader header, Acks acks, IProduceReply reply) =>
        (Address, Batch, Header, Acks, _reply) = (address, batch, header, acks, reply);

    public PartitionInfo Address { get; private set; }

    public Memory<byte> Batch { get; private set; }

    public RecordBatchHeader Header { get; private set; }

    public Acks Acks { get; private set; }

    /// <summary>
    /// Why the batch must not be stored; null if it may be. A retry of a stored batch is acknowledged all the same,
    /// because the topic's limits or the time may have changed in between.
    /// </summary>
    public BatchValidation? Refusal { get; set; }

    /// <summary>The account of the topic's tenant; null unless that limits stored bytes.</summary>
    public TenantAccount? Tenant { get; set; }

    /// <summary>Whether the batch only deletes keys. Set only if its tenant is nearly full.</summary>
    public bool FreesSpace { get; set; }

    /// <summary>Whether the batch has to wait until the brokers' reports show if its tenant has room.</summary>
    public bool WaitsForTenant => Tenant is { } tenant && !FreesSpace && !MustNotWait
        && tenant.MustWait(DiskBytesOf(Batch.Length));

    /// <summary>Whether the answer is to tell what waits in the partition.</summary>
    public bool TellsBacklog { get; set; }

    /// <summary>If set, a full partition refuses the batch even with <c>overflow=hold</c>.</summary>
    public bool MustNotWait { get; set; }

    /// <summary>Whether a broker has made the batch: dead letters, forwarded messages or audit events.</summary>
    public bool IsFromBroker { get; init; }

    /// <summary>Whether its producer fields are a <see cref="LetterSequence"/>.</summary>
    public bool HoldsLetters { get; init; }

    /// <summary>Whether <see cref="LetterPace"/> has held it or let it pass.</summary>
    public bool HasMetPace { get; set; }

    /// <summary>If set, the batch is refused unless its producer and epoch have a transaction open here.</summary>
    public bool IsTransactional { get; set; }

    /// <summary>The count by which the producer has placed the records; 0 or less if it has named none.</summary>
    public int PartitionCount { get; set; }

    /// <summary>Whether its sequence may continue that of an earlier topic. Kafka producers go by the name.</summary>
    public bool MayContinueSequence { get; set; }

    /// <summary>The message ids, one for each record and the default for those without; null where the batch has none.</summary>
    public KeyDigest[]? MessageIds { get; set; }

    /// <summary>What is known of the ids that memory does not have; empty where that has all.</summary>
    public MessageIdPlace?[] Archived { get; set; } = [];

    /// <summary>What the archive has found last; null where it was not asked.</summary>
    public MessageIdLookup? Lookup { get; set; }

    /// <summary>The originals in ancestors; null if they need not be asked.</summary>
    public InheritedIds? Inherited { get; set; }

    /// <summary>See <see cref="MessageIdVerdict.Offsets"/>.</summary>
    public long[] Offsets { get; set; } = [];

    /// <summary>Where the batch was placed; -1 before that.</summary>
    public long BaseOffset { get; set; } = -1;

    /// <summary>Set where the batch is a retry of one that stands in the log already.</summary>
    public bool IsDuplicate { get; set; }

    /// <summary>For <see cref="Deduplication"/>: the batch that its producer has appended next, while neither is committed.</summary>
    public ProduceWork? NextOfProducer { get; set; }

    public override bool CompletesWhenDurableHere => Acks == Acks.Leader;

    /// <summary>An idempotent producer asks again without harm, so it is told to; another must not be led to believe so.</summary>
    public override ErrorCode CodeWhenOutcomeUnknown =>
        Header.ProducerId >= 0 ? ErrorCode.NotLeader : ErrorCode.RequestTimedOut;

    /// <summary>
    /// A spare one, or else a new one. It goes back when it has been proposed and answered, and all that kept it have let go; on
    /// any other way it is left to the collector.
    /// </summary>
    public static ProduceWork Of(
        Spares<ProduceWork> spares, PartitionInfo address, Memory<byte> batch, in RecordBatchHeader header, Acks acks, IProduceReply reply)
    {
        if (spares.Take() is not { } work)
        {
            return new ProduceWork(address, batch, header, acks, reply) { _home = spares };
        }

        (work.Address, work.Batch, work.Header, work.Acks, work._reply, work._home) = (address, batch, header, acks, reply, spares);
        work.Reopen();
        return work;
    }

    /// <summary>Takes over a rewritten batch, before the work is posted.</summary>
    public void Replace(Memory<byte> batch)
    {
        PayloadSlice.Discard(Batch);
        _ = RecordBatchHeader.TryRead(batch.Span, out var header);
        (Batch, Header) = (batch, header);
    }

    /// <summary>Gives the bytes that are about to be proposed their offset, term and, if it applies, time.</summary>
    public void Place(Span<byte> batch, Replica leader)
    {
        BaseOffset = leader.Log.NextOffset;
        RecordBatchHeader.PatchBaseOffset(batch, BaseOffset);
        RecordBatchHeader.PatchTerm(batch, leader.Term.Value);
        if (UsesAppendTime)
        {
            var now = leader.Services.Clock.LatestMs;
            AppendTimeBatch.Stamp(batch, now);
            Header = Header with { BaseTimestamp = now, MaxTimestamp = now };
        }
    }

    public void Run(Shard shard)
    {
        if (shard.Find(Address.Group) is not { } replica)
        {
            Fail(ErrorCode.NotLeader, $"This broker holds no replica of {Address}.");
            return;
        }

        shard.Touch(replica);
        Lookup?.Index.OnAnswered();
        _partition = (Partition)replica.Machine;
        _partition.Produce(this);
    }

    /// <summary>
    /// Counts the bytes to store against the tenant's limit, or fails the batch. Called just before it is proposed, so
    /// that duplicates by sequence or by message id are acknowledged at the limit too.
    /// </summary>
    public bool TryCharge(int bytes)
    {
        if (Tenant?.Refuse(FreesSpace) is { } refusal)
        {
            Fail(ErrorCode.TenantLimitExceeded, refusal);
            return false;
        }

        Tenant?.Accept(DiskBytesOf(bytes));
        return true;
    }

    /// <summary>The partition has no room for the batch, and tells whoever waits that it will take a while.</summary>
    public void OnHeld() => _reply?.Hold();

    /// <inheritdoc/>
    public void Abandon() =>
        Fail(CodeWhenOutcomeUnknown, $"{Address} stopped on this broker before the batch was known to be committed.");

    /// <summary>Another replica leads: whoever waits is sent there. Nothing was appended.</summary>
    public void Redirect(string message, ReplicaId leader, Term term)
    {
        _leader = (leader, term);
        Fail(ErrorCode.NotLeader, message);
    }

    /// <summary>A retry of this batch came while it is not committed yet: it shares the outcome.</summary>
    public void AddRetry(ProduceWork retry) => (_retries ??= []).Add(retry);

    private long FirstOffset => Offsets.Length == 0 ? BaseOffset : MessageIdVerdict.OffsetOf(Offsets[0]);

    protected override void OnCompleted()
    {
        var reply = TakeReply();

        // Of a retry; the log has a share of any other.
        PayloadSlice.Discard(Batch);
        if (TellsBacklog && _partition?.Queues.ReadBacklog() is { } backlog)
        {
            reply.Tell(backlog);
        }

        if (Offsets.Length > 0 && Acks != Acks.None)
        {
            reply.Tell(Offsets, Inherited?.PartitionsOf(Offsets, Address.Partition) ?? []);
        }

        if (_partition is not null)
        {
            reply.Tell(_partition.FirstOffset, UsesAppendTime ? FindAppendTime(_partition) : null);
            reply.Tell(_partition);
        }

        reply.Succeed(Acks == Acks.None ? -1 : FirstOffset, IsDuplicate);
        foreach (var retry in TakeRetries())
        {
            (retry.BaseOffset, retry.Offsets, retry.Inherited) = (BaseOffset, Offsets, Inherited);
            retry.IsDuplicate = true;
            retry.Complete();
        }
    }

    protected override void OnFailed(ErrorCode code, string message)
    {
        // Unless the log has it. Whoever was answered is never proposed after that.
        PayloadSlice.Discard(Batch);
        if (_leader.Replica.IsNone)
        {
            TakeReply().Fail(code, message);
        }
        else
        {
            TakeReply().Redirect(message, _leader.Replica, _leader.Term);
        }

        foreach (var retry in TakeRetries())
        {
            retry.Fail(code, message);
        }
    }

    /// <inheritdoc/>
    protected override void OnUnused()
    {
        var home = _home;
        (_home, _partition, _leader, NextOfProducer) = (null, null, default, null);
        (Batch, Refusal, TellsBacklog, BaseOffset, IsDuplicate) = (default, null, false, -1, false);
        (MessageIds, Archived, Lookup, Offsets, IsTransactional) = (null, [], null, [], false);
        (Tenant, FreesSpace, Inherited) = (null, false, null);
        HasMetPace = false;
        PartitionCount = 0;
        MayContinueSequence = false;
        home?.Add(this);
    }

    private long DiskBytesOf(int bytes) => (long)(bytes + LogEntry.OverheadBytes) * Address.Replicas.Length;

    private IProduceReply TakeReply()
    {
        var reply = _reply!;
        _reply = null;
        return reply;
    }

    private IReadOnlyList<ProduceWork> TakeRetries()
    {
        // Most have none: no list is made for them.
        IReadOnlyList<ProduceWork> retries = _retries is null ? Array.Empty<ProduceWork>() : _retries;
        _retries = null;
        return retries;
    }
}
