using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>Adjacent leased records with the same delivery counts.</summary>
/// <param name="Offset">The first record.</param>
/// <param name="Token">The lease's token, which Settle needs.</param>
/// <param name="Deliveries">How often they were delivered, including this time.</param>
/// <param name="Failures">How many of those deliveries failed.</param>
[WireRecord]
internal sealed partial record LeasedRecords(long Offset, int Count, ulong Token, int Deliveries, int Failures)
{
    /// <summary>They may have crashed a worker. Sent only with <c>isolates</c>.</summary>
    [WireOptional]
    public bool IsSuspect { get; init; }
}
