using System.CommandLine;

namespace ClusterLog.Cli.Commands;

/// <summary>`clusterlog broker`: the group of commands about brokers.</summary>
internal static class BrokerCommand
{
    /// <summary>Builds the group.</summary>
    public static Command Create(CliHost host) => new CliCommand(
        "broker",
        "List, add, drain and remove brokers",
        new("List the brokers", "clusterlog broker list"),
        new("Drain broker 3 before removing it", "clusterlog broker drain 3"))
    {
        BrokerListCommand.Create(host),
        BrokerAddCommand.Create(host),
        BrokerDrainCommand.Create(host, isDraining: true),
        BrokerDrainCommand.Create(host, isDraining: false),
        BrokerRemoveCommand.Create(host),
    };

    /// <summary>The argument that names a broker.</summary>
    public static Argument<int> Id() => NumberArgument.Unchecked("ID", "Broker id");
}
