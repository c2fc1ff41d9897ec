using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>What AlterPending does. The numbers are on the wire.</summary>
internal enum PendingAction : byte
{
    CreateConsumer = 1,
    DeleteConsumer = 2,
    SetPosition = 3,
}

/// <summary>A change of a subscription's consumers or position.</summary>
/// <param name="Action">
/// 1: create the consumer; 2: delete it and drop its pending records; 3: set the position, and keep pending records.
/// </param>
/// <param name="Consumer">For actions 1 and 2.</param>
/// <param name="Position">For action 3: the next offset to deliver; clamped to the log.</param>
/// <param name="RecordsRead">For action 3: the new value of that counter, or -1.</param>
[WireRecord]
internal sealed partial record PendingAlteration(
    [WireField(Defined = true)] PendingAction Action,
    string Consumer,
    [WireOptional(Min = 0)] long Position = 0,
    [WireOptional(Min = -1)] long RecordsRead = -1);
