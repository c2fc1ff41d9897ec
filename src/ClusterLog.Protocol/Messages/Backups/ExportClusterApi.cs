using System.Buffers;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>Reads the cluster metadata for a backup, including every change committed before the request.</summary>
[WireRequest<ExportClusterResponse>(57)]
internal sealed partial record ExportClusterRequest
{
    /// <summary>
    /// Leave <see href="docs/operations/backup.md#secrets">secrets</see> out of the state, for a backup that is not
    /// encrypted.
    /// </summary>
    [WireOptional]
    public bool OmitsSecrets { get; init; }
}

/// <summary>The cluster-wide part of a backup.</summary>
/// <param name="State">Opaque, for RestoreCluster.</param>
/// <param name="IsEncrypted">Whether this broker encrypts its data.</param>
/// <param name="Topics">Without those of temporary queues and unfinished restores.</param>
[WireRecord]
internal sealed partial record ExportClusterResponse(
    [WireField(ZeroCopy = true)] ReadOnlySequence<byte> State,
    bool IsEncrypted,
    int GroupCoordinators,
    int TransactionCoordinators,
    IReadOnlyList<ExportedTopic> Topics)
{
    /// <summary>How many were left out; absent if the state has its secrets.</summary>
    [WireOptional]
    public int? OmittedSecrets { get; init; }
}
