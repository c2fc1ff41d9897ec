using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Schemas;

/// <summary>Consecutive records of a batch that fail schema validation for the same reason.</summary>
/// <param name="First">The index of the first of them in the batch.</param>
/// <param name="Count">At least 1.</param>
/// <param name="Reason">A description for people.</param>
[WireRecord]
internal sealed partial record SchemaViolation(int First, int Count, string Reason);
