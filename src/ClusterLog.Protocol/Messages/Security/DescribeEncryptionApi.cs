using ClusterLog.Protocol.Security;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>
/// Reports on the encryption of a broker's data directories, and of the tiered partitions that it leads.
/// </summary>
[WireRequest<DescribeEncryptionResponse>(130)]
internal sealed partial record DescribeEncryptionRequest;

/// <summary>One broker's part of the encryption status.</summary>
/// <param name="MasterKeyId">Empty without encryption at rest.</param>
/// <param name="Brokers">All registered brokers.</param>
/// <param name="IsCollecting">Objects of deleted topics may still be in the store.</param>
[WireRecord]
internal sealed partial record DescribeEncryptionResponse(
    string MasterKeyId,
    IReadOnlyList<int> Brokers,
    IReadOnlyList<EncryptedDirectory> Directories,
    IReadOnlyList<EncryptedTopic> Topics,
    bool IsCollecting);

/// <summary>The encryption of one data directory.</summary>
[WireRecord]
internal sealed partial record EncryptedDirectory(string Path, EncryptionState State);

/// <summary>The encryption of one topic. The counts are of the partitions in <c>reported</c>.</summary>
/// <param name="Name">Empty if the caller may not describe it.</param>
/// <param name="CreatedAt">The metadata entry that created it.</param>
/// <param name="Brokers">The brokers with a replica.</param>
/// <param name="TieredPartitions">0 unless the topic is tiered.</param>
/// <param name="Reported">The tiered partitions that this broker leads and can report on.</param>
/// <param name="IsCollecting">Rewritten objects may still be in the store.</param>
[WireRecord]
internal sealed partial record EncryptedTopic(
    string Name,
    long CreatedAt,
    IReadOnlyList<int> Brokers,
    int TieredPartitions,
    IReadOnlyList<int> Reported,
    long PlaintextObjects,
    long OldKeyObjects,
    long BytesToRewrite,
    bool IsCollecting);
