using ClusterLog.Broker.State.Machines;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Broker.State.Transactions;

/// <summary>Opens or ends a transaction on a partition or group coordinator.</summary>
/// <param name="Number">Rises with each transaction of the producer.</param>
/// <param name="IsCommitted">Null opens it.</param>
[Command(20, Exact = true)]
internal sealed partial record ParticipantCommand(
    [WireField(Inline = true)] ProducerEpoch Producer, long Number, bool? IsCommitted) : IPartitionCommand
{
    /// <summary>
    /// Makes the command fail if the transaction has work here. An abort then withdraws an unused transaction, and
    /// opening it again only asks whether it is used. Needs feature level 41.
    /// </summary>
    [WireOptional]
    public bool IsWithdrawal { get; init; }

    /// <summary>The commit of the transaction that this one is chained to.</summary>
    public ParticipantCommand CommitOfPrevious(long number) =>
        new(Producer with { Epoch = Producer.Epoch - 1 }, number, IsCommitted: true);
}
