using ClusterLog.Protocol;

namespace ClusterLog.Client;

/// <summary>The state of a broker.</summary>
/// <param name="Id">Its id.</param>
/// <param name="Address">Where clients reach it, as host:port.</param>
/// <param name="PeerAddress">Where other brokers reach it.</param>
/// <param name="HttpAddress">Where health, metrics and the admin interface are.</param>
/// <param name="IsReachable">Whether it answered this client.</param>
/// <param name="Version">The version of its software; null if it did not answer.</param>
/// <param name="Uptime">For how long it has run; null if it did not answer.</param>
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
    /// <summary>What it shares its fate with, such as a rack or a zone; empty where its settings do not say.</summary>
    public string Rack { get; init; } = string.Empty;

    /// <summary>Whether it is to leave: nothing new is placed on it, and what it holds moves away.</summary>
    public bool IsDraining { get; init; }

    /// <summary>Whether it serves all that it should; null if it did not answer, or is too old to tell.</summary>
    public bool? IsReady { get; init; }

    /// <summary>Why it is not ready, and what else is not as it should be, in words.</summary>
    public IReadOnlyList<string> Reasons { get; init; } = [];

    /// <summary>Partitions whose only replica was on it, and is lost.</summary>
    public int LostPartitions { get; init; }

    /// <summary>Whether it reported that it runs no scheduled backups.</summary>
    internal bool HasNoBackupSchedule { get; init; }

    /// <summary>Its totals; null unless they were requested and its version reports them.</summary>
    internal BrokerTotals? Summary { get; init; }
}
