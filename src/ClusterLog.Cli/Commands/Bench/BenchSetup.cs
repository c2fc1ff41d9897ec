using System.Reflection;
using System.Runtime.InteropServices;
using System.Text;
using ClusterLog.Cli.Connection;
using ClusterLog.Cli.Output;
using ClusterLog.Client;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Text;

namespace ClusterLog.Cli.Commands.Bench;

/// <summary>What a figure depends on beside the command's options: without it nobody can compare two of them.</summary>
internal sealed class BenchSetup
{
    private readonly TopicDescription _topic;
    private readonly IReadOnlyList<BrokerDescription> _brokers;

    private BenchSetup(TopicDescription topic, IReadOnlyList<BrokerDescription> brokers) =>
        (_topic, _brokers) = (topic, brokers);

    /// <summary>When records of the topic count as stored, <c>disk</c> or <c>memory</c>; null where brokers do not tell.</summary>
    public string? Durability =>
        _topic.Config.Where(static setting => setting.Key == TopicSetting.Durability).Select(static setting => setting.Value)
            .FirstOrDefault();

    /// <summary>Asks the cluster.</summary>
    public static async Task<BenchSetup> ReadAsync(
        ICluster cluster, TopicDescription topic, CancellationToken cancellationToken) =>
        new(topic, await cluster.ListBrokersAsync(cancellationToken));

    /// <summary>For programs.</summary>
    public BenchSetupJson ToJson(double clientCores) => new(
        _brokers.Count,
        BrokerVersions,
        ClientVersion,
        RuntimeInformation.FrameworkDescription,
        RuntimeInformation.OSDescription,
        Environment.ProcessorCount,
        Math.Round(clientCores, 2));

    /// <summary>For people: what the acknowledgements waited for.</summary>
    public string Acknowledged(Acks acks) => (acks, Durability) switch
    {
        (Acks.None, _) => "on receipt (acks none)",
        (Acks.Leader, "memory") => "when in the leader's memory",
        (Acks.Leader, _) => "after fsync on the leader",
        (_, "memory") => "when in memory on a majority, before fsync",
        _ => "after fsync on a majority",
    };

    /// <summary>For people: the client and the versions.</summary>
    public void AppendTo(StringBuilder text, double clientCores)
    {
        text.Append("  client      ").Append(Client(clientCores)).Append('\n');
        text.Append("  versions    ").Append(Versions).Append('\n');
    }

    /// <summary>The lines below a chart's title.</summary>
    public IReadOnlyList<string> Notes(double clientCores) => [$"client: {Client(clientCores)}; {Versions}"];

    private static string ClientVersion =>
        typeof(BenchSetup).Assembly.GetCustomAttribute<AssemblyInformationalVersionAttribute>()!.InformationalVersion;

    private IReadOnlyList<string> BrokerVersions =>
        [.. _brokers.Select(static broker => broker.Version).Distinct().Order(StringComparer.Ordinal)];

    private string Versions => $"{HumanFormat.Count(_brokers.Count, "broker")} {string.Join(", ", BrokerVersions)}; "
        + $"clusterlog {ClientVersion.Split('+')[0]}, {RuntimeInformation.FrameworkDescription}, {RuntimeInformation.OSDescription}";

    private static string Client(double cores) =>
        FormattableString.Invariant($"{cores:0.00} of {Environment.ProcessorCount} cores busy");
}
