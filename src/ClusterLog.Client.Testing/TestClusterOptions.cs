using ClusterLog.Broker.Hosting.Options;
using ClusterLog.Client.Provisioning;
using Microsoft.Extensions.Logging;

namespace ClusterLog.Client.Testing;

/// <summary>Options for a <see cref="TestCluster"/>.</summary>
public sealed record TestClusterOptions
{
    private const int BrokersMax = 3;

    /// <summary>
    /// The number of brokers, from 1 to 3. Default: 1, which starts fastest and is enough for most tests. With 3,
    /// records are replicated and the cluster stays available while one broker is stopped.
    /// </summary>
    public int Brokers { get; init; } = 1;

    /// <summary>
    /// The topics to create at startup, each with <see cref="PartitionsDefault"/> partitions. Default: none. Create
    /// other topics with <see cref="Admin.CreateTopicAsync(string, CreateTopicOptions, CancellationToken)"/>.
    /// </summary>
    public IReadOnlyList<string> Topics { get; init; } = [];

    /// <summary>
    /// What to create at startup, after <see cref="Topics"/>, such as <c>new ClusterDefinition().File("app.yaml")</c>.
    /// Replica counts are lowered to <see cref="Brokers"/>. Default: null.
    /// </summary>
    public ClusterDefinition? Definition { get; init; }

    /// <summary>
    /// The partition count of topics that are created without one, from 1 to 1,000. Default: 1, as on production
    /// brokers.
    /// </summary>
    public int PartitionsDefault { get; init; } = 1;

    /// <summary>
    /// The logger factory for the brokers, and the default for clients from <see cref="TestCluster.CreateClient"/>.
    /// Default: null, which disables logging.
    /// </summary>
    public ILoggerFactory? LoggerFactory { get; init; }

    /// <summary>The brokers' Backup.Location. They report it, but only the server program runs the schedule.</summary>
    internal string BackupLocation { get; init; } = "";

    /// <summary>Lets push targets be set. These brokers do not push.</summary>
    internal string PushDestinations { get; init; } = "";

    /// <summary>Changes each broker's options, for this repository's tests.</summary>
    internal Action<BrokerOptions>? Configure { get; init; }

    internal void Validate()
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(Brokers, 1);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(Brokers, BrokersMax);
        ArgumentNullException.ThrowIfNull(Topics);
        ArgumentOutOfRangeException.ThrowIfLessThan(PartitionsDefault, 1);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(PartitionsDefault, 1_000);
    }
}
