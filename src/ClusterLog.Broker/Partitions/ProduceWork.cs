using ClusterLog.Broker.Compaction;
using ClusterLog.Broker.MessageIds;
using ClusterLog.Broker.Metadata;
using ClusterLog.Broker.Shards;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Batches;
using ClusterLog.Protocol.Messages;
using ClusterLog.Raft;
using ClusterLog.Storage.Payloads;

namespace ClusterLog.Broker.Partitions;

/// <summary>How a produce request is answered. Called once, on the shard's thread; must not block.</summary>
internal interface IProduceReply
{
    void Succeed(long baseOffset, bool isDuplicate);

    void Fail(ErrorCode code, string message);

    /// <summary>The batch waits for room in the partition, until its deadline at most. The answer follows.</summary>
    void Hold()
    {
    }

    /// <summary>What waits in the partition, where that was asked for. <see cref="Succeed"/> follows.</summary>
    void Tell(ReportedBacklog backlog)
    {
    }

    /// <summary>
    /// Where each record is, as in <see cref="ProduceResponse.Offsets"/>, of a batch of which some were there before. <see cref="Succeed"/>
    /// follows.
    /// </summary>
    void Tell(IReadOnlyList<long> offsets)
    {
    }

    /// <summary>Nothing was appended: another replica leads the partition in a term.</summary>
    void Redirect(string message, ReplicaId leader, Term term) => Fail(ErrorCode.NotLeader, message);
}

/// <summary>
/// One batch on its way through its partition's shard (steps 8 to 13): the work that proposes it, and the proposal that
/// waits for its commit.
/// </summary>
internal sealed class ProduceWork : Proposal, IShardWork
{
    private readonly IProduceReply _reply;
    private List<ProduceWork>? _retries;
    private (ReplicaId Replica, Term Term) _leader;
    private Partition? _partition;

    /// <param name="batch">The batch's bytes, owned by this work from now on; its CRC and counts have been checked.</param>
    public ProduceWork(PartitionInfo address, Memory<byte> batch, in RecordBatchHeader header, Acks acks, IProduceReply reply)
    {
        Address = address;
        Batch = batch;
        Header = header;
        Acks = acks;
        _reply = reply;
    }

    public PartitionInfo Address { get; }

    public Memory<byte> Batch { get; }

    public RecordBatchHeader Header { get; }

    public Acks Acks { get; }

    /// <summary>
    /// Why the batch is not to be stored, in words; null where it is. A retry of one that is stored already is told so first:
    /// the topic's limit may have come down in between.
    /// </summary>
    public string? TooLarge { get; init; }

    /// <summary>Whether the answer is to tell what waits in the partition.</summary>
    public bool TellsBacklog { get; init; }
    /// <summary>The message ids, one for each record and the default for those without; null where the batch has none.</summary>
    public KeyDigest[]? MessageIds { get; init; }

    /// <summary>What is known of the ids that memory does not have; empty where that has all.</summary>
    public MessageIdPlace?[] Archived { get; set; } = [];

    /// <summary>What the archive has found last; null where it was not asked.</summary>
    public MessageIdLookup? Lookup { get; set; }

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

    /// <summary>The partition has no room for the batch, and tells whoever waits that it will take a while.</summary>
    public void OnHeld() => _reply.Hold();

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
        // Of a retry; the log has a share of any other.
        PayloadSlice.Discard(Batch);
        if (TellsBacklog && _partition?.Queues.ReadBacklog() is { } backlog)
        {
            _reply.Tell(backlog);
        }

        if (Offsets.Length > 0 && Acks != Acks.None)
        {
            _reply.Tell(Offsets);
        }

        _reply.Succeed(Acks == Acks.None ? -1 : FirstOffset, IsDuplicate);
        foreach (var retry in TakeRetries())
        {
            (retry.BaseOffset, retry.Offsets) = (BaseOffset, Offsets);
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
            _reply.Fail(code, message);
        }
        else
        {
            _reply.Redirect(message, _leader.Replica, _leader.Term);
        }

        foreach (var retry in TakeRetries())
        {
            retry.Fail(code, message);
        }
    }

    private IReadOnlyList<ProduceWork> TakeRetries()
    {
        // Most have none: no list is made for them.
        IReadOnlyList<ProduceWork> retries = _retries is null ? Array.Empty<ProduceWork>() : _retries;
        _retries = null;
        return retries;
    }
}
