using ClusterLog.Client.Managing;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Messages;

namespace ClusterLog.Client;

/// <summary>The state of a broker.</summary>
/// <param name="Id">Its id.</param>
/// <param name="Address">The address for client connections, as host:port.</param>
/// <param name="PeerAddress">The address for connections from other brokers.</param>
/// <param name="HttpAddress">The HTTP address for health checks, metrics and the admin interface.</param>
/// <param name="IsReachable">Whether it answered this client.</param>
/// <param name="Version">The version of its software; null if it did not answer.</param>
/// <param name="Uptime">How long it has been running; null if it did not answer.</param>
/// <param name="Error">Why it did not answer; null if it did.</param>
public sealed record BrokerStatus(
    BrokerId Id,
    string Address,
    string PeerAddress,
    string HttpAddress,
    bool IsReachable,
    string? Version,
    TimeSpan? Uptime,
    string? Error)
{
    /// <summary>The broker's failure domain, such as a rack or zone; empty if not configured.</summary>
    public string Rack { get; init; } = string.Empty;

    /// <summary>
    /// Whether the broker is draining: it gets no new replicas, and its replicas move to other brokers.
    /// </summary>
    public bool IsDraining { get; init; }

    /// <summary>
    /// Whether it is ready to serve everything assigned to it; null if it did not answer or is too old to report this.
    /// </summary>
    public bool? IsReady { get; init; }

    /// <summary>Human-readable reasons why it is not ready, and any other problems.</summary>
    public IReadOnlyList<string> Reasons { get; init; } = [];

    /// <summary>The number of partitions whose only replica was on this broker and is lost.</summary>
    public int LostPartitions { get; init; }

    /// <summary>Why it leads no partition although it has no problem; otherwise empty.</summary>
    internal string IdleReason { get; init; } = string.Empty;

    /// <summary>Whether it reported that it runs no scheduled backups.</summary>
    internal bool HasNoBackupSchedule { get; init; }

    /// <summary>Its totals; null unless they were requested and its version reports them.</summary>
    internal BrokerTotals? Summary { get; init; }

    /// <summary>The <see cref="Reasons"/> with their kinds. Empty unless polled from a broker that has them.</summary>
    internal IReadOnlyList<HealthProblem> Problems { get; init; } = [];

    /// <summary>Whether a broker that answered is connected to it, which shows that it runs.</summary>
    internal bool HasPeers { get; init; }

    /// <summary>Null unless they were requested and its version reports them.</summary>
    internal StatusDetails? Details { get; init; }
}
