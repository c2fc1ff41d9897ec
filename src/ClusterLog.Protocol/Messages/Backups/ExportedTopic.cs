using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>A topic in a backup or a restore.</summary>
/// <param name="CreatedAt">The metadata entry that created it.</param>
/// <param name="Depth">0, or 1 more than the topics whose dead letters it takes.</param>
[WireRecord]
internal sealed partial record ExportedTopic(string Name, Guid Id, long CreatedAt, int Partitions, int Depth);
