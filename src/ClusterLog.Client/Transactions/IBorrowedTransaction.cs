using ClusterLog.Client.Abstractions;

namespace ClusterLog.Client.Transactions;

/// <summary>A transaction from a pool, which can take acks and offsets.</summary>
internal interface IBorrowedTransaction : ITransaction
{
    TransactionInputs Inputs { get; }
}
