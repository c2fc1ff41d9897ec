using System.Collections.Immutable;
using ClusterLog.Protocol.Serialization;
using ClusterLog.Raft;

namespace ClusterLog.Broker.State.Transactions;

/// <summary>What the coordinator knows of one transactional id. Replicated.</summary>
/// <param name="Producer">Only this id and epoch may act. Each initialization issues a new id, which fences the earlier holder.</param>
/// <param name="Nonce">Identifies the last initialization, so that a retry of it changes nothing.</param>
/// <param name="KeepsEpoch">True for Kafka clients, which get a new epoch only if they ask for one.</param>
/// <param name="UsedAt">Unix ms.</param>
[WireRecord(Exact = true)]
internal sealed partial record TransactionState(
    string Id,
    [WireField(Inline = true)] ProducerEpoch Producer,
    int TimeoutMs,
    long Nonce,
    bool KeepsEpoch,
    long UsedAt)
{
    /// <summary>The latest decision, for a client that asks again.</summary>
    [WireField(Inline = true)]
    public Decision Last { get; init; } = new(ProducerEpoch.None, false);

    /// <summary>The transaction that is open, or whose participants are still being told its outcome.</summary>
    [WireField]
    public ActiveTransaction? Active { get; init; }

    /// <summary>The <see cref="IdOwner.Tenant"/> of the last command that used the id.</summary>
    [WireOptional]
    public ulong Tenant { get; init; }

    /// <summary>
    /// The sender of the latest commit that opened a next transaction. A timeout or a successor can end that one, and
    /// so replace <see cref="Last"/>, before the sender has learnt of its commit.
    /// </summary>
    [WireOptional(Inline = true)]
    public ProducerEpoch ChainedBy { get; init; }

    public bool WasChainedBy(ProducerEpoch producer) => producer != default && producer == ChainedBy;

    /// <summary>Whether the transaction of the current epoch was opened by the commit before it.</summary>
    public bool IsChained() => WasChainedBy(Producer with { Epoch = Producer.Epoch - 1 });

    /// <summary>The outcome for a producer whose request to end a transaction has just succeeded.</summary>
    public bool HasCommitted(ProducerEpoch producer) => WasChainedBy(producer) || Last.IsCommitted;

    /// <summary>For operators and clients, to whom a transaction starts with its first use.</summary>
    public TransactionState WithoutOffer() => Active?.IsOnlyOffered() == true ? this with { Active = null } : this;

    internal readonly record struct Decision([WireField(Inline = true)] ProducerEpoch Producer, bool IsCommitted);
}

/// <param name="Producer">As participants know it: a logged-in user's id is hashed.</param>
/// <param name="Number">The index of the coordinator entry that opened it.</param>
/// <param name="StartedAt">Unix ms.</param>
/// <param name="Participants">Partitions and group coordinators.</param>
/// <param name="IsCommitted">Null while it is open.</param>
[WireRecord(Exact = true)]
internal sealed partial record ActiveTransaction(
    [WireField(Inline = true)] ProducerEpoch Producer,
    long Number,
    long StartedAt,
    ImmutableArray<GroupId> Participants,
    bool? IsCommitted)
{
    /// <summary>
    /// The number of the transaction whose commit opened this one, until every participant has that commit; then 0.
    /// Both have the same participants meanwhile.
    /// </summary>
    [WireOptional]
    public long Follows { get; init; }

    /// <summary>The participants of an offered transaction that no Add has named yet.</summary>
    [WireOptional]
    public ImmutableArray<GroupId> Offered { get; init; } = [];

    /// <summary>What its participants must apply now, after the commit of <see cref="Follows"/>.</summary>
    public ParticipantCommand Command => new(Producer, Number, IsCommitted) { IsWithdrawal = IsWithdrawn() };

    /// <summary>Whether it is offered, and no use is known. A participant can still have accepted a batch.</summary>
    public bool IsOnlyOffered() => Offered.Length > 0 && Offered.Length == Participants.Length;

    /// <summary>Whether it ends without a new epoch, provided that no participant has work.</summary>
    public bool IsWithdrawn() => IsCommitted == false && IsOnlyOffered();

    /// <summary>A withdrawn transaction is undecided until its participants have answered.</summary>
    public bool IsUndecided() => IsCommitted is null || IsWithdrawn();

    public ActiveTransaction Decide(bool commits) => this with { IsCommitted = commits, Offered = [] };

    /// <summary>The transaction that this one's commit opens.</summary>
    public ActiveTransaction Chain(long number, long startedAt) => this with
    {
        Producer = Producer with { Epoch = Producer.Epoch + 1 },
        Number = number,
        StartedAt = startedAt,
        Follows = Number,
    };

    /// <summary>Whether a participant may still lack an outcome.</summary>
    public bool IsEnding() => IsCommitted is not null || Follows != 0;

    /// <summary>Whether a participant may still lack a commit.</summary>
    public bool IsCommitting() => IsCommitted == true || Follows != 0;
}

internal readonly record struct ProducerEpoch(long Id, int Epoch)
{
    public static ProducerEpoch None => new(-1, -1);

    public override string ToString() => $"producer {Id} epoch {Epoch}";
}
