using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>Which records a claim examines. The numbers are on the wire and in logs.</summary>
internal enum ClaimKind : byte
{
    /// <summary>The listed offsets. Gone records stop being pending.</summary>
    Offsets = 1,

    /// <summary>The records of all consumers from an offset on. Gone records stop being pending.</summary>
    Scan = 2,

    /// <summary>The consumer's own records from an offset on. Gone records stay as they are.</summary>
    Own = 3,
}

/// <summary>What a consumer claims.</summary>
/// <param name="Kind">1: the listed offsets; 2: a scan of all pending records; 3: a scan of the consumer's own.</param>
/// <param name="Consumer">1 to 256 bytes.</param>
/// <param name="Offsets">For kind 1; at most 10,000.</param>
/// <param name="From">Where a scan starts.</param>
/// <param name="RecordsMax">For a scan, which examines up to ten times as many. Capped by the broker.</param>
[WireRecord]
internal sealed partial record PendingClaim(
    [WireField(Defined = true)] ClaimKind Kind,
    string Consumer,
    [WireField(Min = 0)] IReadOnlyList<long> Offsets,
    [WireField(Min = 0)] long From,
    [WireField(Min = 1)] int RecordsMax)
{
    /// <summary>Skip records that were delivered less long ago.</summary>
    [WireOptional(Min = 0)]
    public long IdleMinMs { get; init; }

    /// <summary>The content will not be read, so the claim does not count as a delivery.</summary>
    [WireOptional]
    public bool OffsetsOnly { get; init; }

    /// <summary>The idle time that the records get.</summary>
    [WireOptional(Min = 0)]
    public long IdleMs { get; init; }

    /// <summary>The delivery time that they get instead; at most now. -1: none.</summary>
    [WireOptional(Min = -1)]
    public long DeliveredAtMs { get; init; } = -1;

    /// <summary>The delivery count that they get. -1: one more.</summary>
    [WireOptional(Min = -1)]
    public int Deliveries { get; init; } = -1;

    /// <summary>For kind 1: records that exist and are not pending become pending.</summary>
    [WireOptional]
    public bool Forces { get; init; }

    /// <summary>Also skip the undelivered records below this offset.</summary>
    [WireOptional(Min = 0)]
    public long AdvanceTo { get; init; }
}
