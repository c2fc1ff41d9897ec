using System.Buffers;
using ClusterLog.Protocol.Links;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>Creates some of the topics and subscriptions of a backup. Repeat it until nothing is pending.</summary>
/// <param name="RestoreId">Positive, and the same when a restore is resumed.</param>
/// <param name="State">From ExportCluster.</param>
/// <param name="Topics">The topics to restore.</param>
/// <param name="NewName">The name for a single topic, or empty for a whole cluster.</param>
/// <param name="Replicas">0 keeps the original count, up to the number of brokers.</param>
/// <param name="Finish">Also restores accounts, then makes the topics available.</param>
[WireRequest<RestoreClusterResponse>(60)]
internal sealed partial record RestoreClusterRequest(
    long RestoreId,
    [WireField(ZeroCopy = true)] ReadOnlySequence<byte> State,
    IReadOnlyList<string> Topics,
    string NewName,
    int Replicas,
    bool Finish)
{
    /// <summary>Whether the client restores the backup's schemas, with RestoreSchemas.</summary>
    [WireOptional]
    public bool RestoresSchemas { get; init; }

    /// <summary>Where each of <c>topics</c> ends in the backup. Without them, derived message ids change.</summary>
    [WireOptional]
    public IReadOnlyList<TopicEnds> Ends { get; init; } = [];
}

/// <summary>The progress of a restore in the metadata.</summary>
/// <param name="Pending">Changes that need another request.</param>
/// <param name="MetadataVersion">For ImportPartition.</param>
/// <param name="Topics">Those created so far.</param>
/// <param name="Warnings">What the restore leaves out; sent once nothing is pending.</param>
[WireRecord]
internal sealed partial record RestoreClusterResponse(
    int Pending, long MetadataVersion, IReadOnlyList<ExportedTopic> Topics, IReadOnlyList<string> Warnings);
