using ClusterLog.Protocol;

namespace ClusterLog.Client;

/// <summary>Options for <see cref="NamedConsumer.ScanAndClaimAsync"/>.</summary>
public sealed record ClaimScanOptions
{
    /// <summary>The first offset to examine; default 0.</summary>
    public Offset From { get; init; }

    /// <summary>
    /// The maximum number of claimed and gone records; default 100, capped at 10,000 and at about 16 MiB. The scan
    /// examines up to ten times as many.
    /// </summary>
    public int RecordsMax { get; init; } = 100;

    /// <inheritdoc cref="ClaimOptions.OffsetsOnly"/>
    public bool OffsetsOnly { get; init; }
}
