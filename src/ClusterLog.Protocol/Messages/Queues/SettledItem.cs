using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>What to do with adjacent records.</summary>
/// <param name="Offset">The first record.</param>
/// <param name="Count">At least 1.</param>
/// <param name="Token">The lease's token; 0 for Redeliver and Drop.</param>
/// <param name="Verb">An unknown verb fails only this item.</param>
/// <param name="DelayMs">For Release, Fail and Extend; otherwise ignored.</param>
/// <param name="Reason">For Fail and Reject, truncated to 128 bytes; otherwise empty.</param>
[WireRecord]
internal sealed partial record SettledItem(
    long Offset, int Count, ulong Token, SettleVerb Verb, int DelayMs, string Reason)
{
    public const int DetailsBytesMax = 4096;

    /// <summary>For Redeliver and Drop: the fingerprint that the first record must have; 0: any.</summary>
    [WireOptional]
    public long Fingerprint { get; init; }

    /// <summary>For Fail and Reject: the exception for the dead letter, truncated to 4,096 bytes.</summary>
    [WireOptional]
    public string Details { get; init; } = "";
}
