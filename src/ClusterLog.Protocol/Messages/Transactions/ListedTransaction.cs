using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>A transactional id and its current transaction.</summary>
/// <param name="Id">The transactional id.</param>
/// <param name="Number">Identifies the transaction; 0 outside phases 1 to 3.</param>
/// <param name="AgeMs">0 outside phases 1 to 3.</param>
/// <param name="Participants">Each as <c>topic/partition</c>, for the topics that the caller may see.</param>
[WireRecord]
internal sealed partial record ListedTransaction(
    string Id,
    long ProducerId,
    int Epoch,
    [WireField(As = typeof(byte))] TransactionPhase Phase,
    int TimeoutMs,
    long Number,
    long AgeMs,
    IReadOnlyList<string> Participants);
