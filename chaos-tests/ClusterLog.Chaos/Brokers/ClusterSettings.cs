namespace ClusterLog.Chaos.Brokers;

/// <summary>How a cluster begins.</summary>
/// <param name="Brokers">How many found it.</param>
/// <param name="PortBase">The first port; each broker has ten.</param>
/// <param name="Folder">Where data and logs go.</param>
/// <param name="Seed">Of what the disks and links do by chance.</param>
internal sealed record ClusterSettings(int Brokers, int PortBase, string Folder, int Seed)
{
    /// <summary>Clients bootstrap from the brokers up to this id, so that founders may leave.</summary>
    public int BrokersMax { get; init; } = Brokers;

    /// <summary>Runs the real server with default settings; disk faults then have no effect.</summary>
    public bool IsReal { get; init; }

    /// <summary>Brokers log at debug level, which <see cref="ElectionLog"/> needs.</summary>
    public bool LogsElections { get; init; }

    /// <summary>
    /// Follows the advice of a broker that refuses its damaged directory, as all do until an upgrade is finalized.
    /// </summary>
    public bool IsolatesDamage { get; init; }

    public bool AutoBalances { get; init; }

    public bool HasPubSub { get; init; }

    public bool HasKafka { get; init; }

    public bool HasRedis { get; init; }

    public bool HasGateways { get; init; }

    /// <summary>Keeps the default size limits, and bounds the disk space that consumed messages take.</summary>
    public bool HasLargeMessages { get; init; }

    /// <summary>The brokers' program, if it is not the one that was built with the harness.</summary>
    public string? Program { get; init; }

    /// <summary>Further settings as NAME=VALUE. Of two with the same name, the later one counts.</summary>
    public IReadOnlyList<string> Overrides { get; init; } = [];

    public ClusterSecurity Security { get; } = new(Folder);
}
