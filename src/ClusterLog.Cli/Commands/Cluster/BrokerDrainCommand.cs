using System.CommandLine;
using ClusterLog.Cli.Output;
using ClusterLog.Client;
using ClusterLog.Protocol.Text;

namespace ClusterLog.Cli.Commands;

/// <summary>`clusterlog broker drain` and `clusterlog broker undrain`.</summary>
internal static class BrokerDrainCommand
{
    /// <summary>Builds the one or the other.</summary>
    public static Command Create(CliHost host, bool isDraining)
    {
        var id = BrokerCommand.Id();
        var command = isDraining
            ? new CliCommand(
                "drain",
                "Move all leaders and replicas off a broker",
                new CommandExample("Start draining, or show progress", "clusterlog broker drain 3"))
            : new CliCommand(
                "undrain",
                "Stop draining a broker",
                new CommandExample("Return a broker to service", "clusterlog broker undrain 3"));
        command.Arguments.Add(id);
        command.Details = isDraining
            ? "Returns immediately. Repeat the command or run `broker list` to see progress. An empty broker can "
                + "be removed."
            : "Replicas that have already moved stay where they are.";
        command.SetAction((parse, cancellationToken) => RunAsync(
            new CommandContext(host, parse), parse.GetRequiredValue(id), isDraining, cancellationToken));
        return command;
    }

    private static async Task<int> RunAsync(
        CommandContext context, int id, bool isDraining, CancellationToken cancellationToken)
    {
        await using var cluster = context.Connect();
        await cluster.SetDrainingAsync(id, isDraining, cancellationToken);
        var brokers = await cluster.ListBrokersAsync(cancellationToken);
        var broker = brokers.FirstOrDefault(found => found.Id.Value == id);
        var text = context.Format == OutputFormat.Json
            ? CliJson.Write(BrokerListJson.From(broker is null ? [] : [broker]))
            : isDraining ? Progress(id, broker)
            : $"Broker {id} is active.\n";
        await context.Console.WriteAsync(text, cancellationToken);
        await BlockedDrains.WarnAsync(context, cluster, brokers, cancellationToken);
        return ExitCode.Success;
    }

    private static string Progress(int id, BrokerDescription? broker) => broker switch
    {
        { Replicas: > 0 } => $"Broker {id} is draining: {HumanFormat.Count(broker.Replicas, "replica")} left, "
            + $"including {HumanFormat.Count(broker.Leaders, "leader")}.\n",
        _ => $"Broker {id} is drained and holds no replicas. To remove it, run `clusterlog broker remove {id}`.\n",
    };
}
