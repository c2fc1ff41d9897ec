using ClusterLog.Protocol.Messages;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Broker.State.Queues.Pending;

/// <summary>The result of a request that has changed pending records.</summary>
/// <param name="At">The time of its command, in Unix milliseconds.</param>
/// <param name="Number">A count, or the cursor of a scan.</param>
[WireRecord]
internal sealed partial record PendingReceipt(long RequestId, long At, long Number, IReadOnlyList<PendingRange> Records)
{
    /// <summary>What it counts against <see cref="PendingBudget.ReceiptsMax"/>.</summary>
    public int Weight => 1 + Records.Count;
}

/// <summary>
/// The results of a queue's latest requests. A retry after a lost response gets the first result, instead of
/// acknowledging nothing or receiving further records. Replicated, because the retry may go to another leader.
/// </summary>
internal sealed class PendingReceipts
{
    /// <summary>Longer than clients retry. Never change it: replicas must forget a receipt at the same entry.</summary>
    private const long AgeMaxMs = 120_000;

    private readonly Queue<PendingReceipt> _oldestFirst = new();
    private readonly Dictionary<long, PendingReceipt> _byRequest = [];
    private long _weight;

    public IReadOnlyCollection<PendingReceipt> OldestFirst => _oldestFirst;

    public PendingReceipt? Find(long requestId) => _byRequest.GetValueOrDefault(requestId);

    /// <summary>Adds a receipt, and forgets those that are too old or exceed the weight.</summary>
    public void Add(PendingReceipt receipt, int weightMax)
    {
        if (receipt.RequestId == 0 || receipt.Weight > weightMax)
        {
            return;
        }

        Restore(receipt);
        while (_oldestFirst.Peek() is var oldest && (_weight > weightMax || oldest.At < receipt.At - AgeMaxMs))
        {
            _weight -= _oldestFirst.Dequeue().Weight;
            if (ReferenceEquals(Find(oldest.RequestId), oldest))
            {
                _byRequest.Remove(oldest.RequestId);
            }
        }
    }

    /// <summary>Adds a receipt from a checkpoint.</summary>
    public void Restore(PendingReceipt receipt)
    {
        _oldestFirst.Enqueue(receipt);
        _byRequest[receipt.RequestId] = receipt;
        _weight += receipt.Weight;
    }
}
