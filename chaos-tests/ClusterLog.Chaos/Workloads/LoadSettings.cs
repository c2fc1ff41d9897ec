using System.Text.Json.Serialization;
using ClusterLog.Chaos.Workloads.Gateways;
using ClusterLog.Chaos.Workloads.Kafka;
using ClusterLog.Client;

namespace ClusterLog.Chaos.Workloads;

/// <summary>What load a run has.</summary>
/// <param name="Bootstrap">Brokers to begin with, as <c>host:port</c>, as clients are to see them.</param>
/// <param name="Seed">What the clients' choices come from.</param>
/// <param name="Rate">Records a second, of all producers together.</param>
/// <param name="Partitions">Of the topic that they go to, once it is fully grown.</param>
internal sealed record LoadSettings(IReadOnlyList<string> Bootstrap, ulong Seed, int Rate, int Partitions)
{
    /// <summary>Set by scenarios, which measure a steady load: topics then neither grow nor come and go.</summary>
    [JsonIgnore]
    public AckWindow? Acks { get; init; }

    [JsonIgnore]
    public bool HasQueue { get; init; } = true;

    /// <summary>Adds Google Pub/Sub clients.</summary>
    [JsonIgnore]
    public GatewayTargets? PubSub { get; init; }

    /// <summary>Adds Redis clients.</summary>
    [JsonIgnore]
    public GatewayTargets? Redis { get; init; }

    /// <summary>Adds AMQP and SQS clients.</summary>
    [JsonIgnore]
    public GatewayTargets? Gateways { get; init; }

    /// <summary>Adds AMQP clients with messages of 16 MiB.</summary>
    [JsonIgnore]
    public GatewayTargets? LargeMessages { get; init; }

    /// <summary>Adds Kafka groups, and Kafka producers that send as many records as the native ones.</summary>
    [JsonIgnore]
    public KafkaClients? Kafka { get; init; }

    /// <summary>Adds Kinesis clients.</summary>
    [JsonIgnore]
    public GatewayTargets? Kinesis { get; init; }

    /// <summary>Runs only the native producers and the transactional transfer workload.</summary>
    public bool IsTransfers { get; init; }

    /// <summary>The start of every topic, group and subscription name.</summary>
    [JsonIgnore]
    public string Prefix { get; init; } = "chaos.";

    /// <summary>Adds TLS and credentials to a client's options.</summary>
    [JsonIgnore]
    public Func<ClusterLogClientOptions, ClusterLogClientOptions> LogIn { get; init; } = static options => options;
}
