using ClusterLog.Protocol;

namespace ClusterLog.Client;

/// <summary>A transactional id and its latest transaction.</summary>
/// <param name="Id">The transactional id.</param>
/// <param name="Phase">The state of its latest transaction.</param>
/// <param name="ProducerId">The producer that holds the id.</param>
/// <param name="Epoch">That producer's current epoch.</param>
/// <param name="Timeout">How long a transaction may stay open.</param>
/// <param name="Age">The time since the transaction opened; null if none is open or ending.</param>
/// <param name="Participants">Its partitions and group coordinators as <c>topic/partition</c>, without topics that the caller may not see.</param>
public sealed record TransactionDescription(
    string Id, TransactionPhase Phase, long ProducerId, int Epoch, TimeSpan Timeout, TimeSpan? Age, IReadOnlyList<string> Participants)
{
    internal long Number { get; init; }
}
