using System.Collections.Immutable;
using ClusterLog.Protocol.Serialization;
using ClusterLog.Raft;

namespace ClusterLog.Broker.State.Transactions;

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
