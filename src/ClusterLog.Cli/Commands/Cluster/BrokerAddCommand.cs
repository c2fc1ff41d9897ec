using System.CommandLine;
using ClusterLog.Cli.Output;

namespace ClusterLog.Cli.Commands;

/// <summary>
/// `clusterlog broker add`. A broker joins by itself when it is started with the address of a member and the token, so this
/// says what to start, with an id that is free.
/// </summary>
internal static class BrokerAddCommand
{
    /// <summary>The most members that the new broker is told of: one that answers is enough.</summary>
    private const int MembersMax = 3;

    /// <summary>Builds the command.</summary>
    public static Command Create(CliHost host)
    {
        var command = new CliCommand(
            "add",
            "Print the command that starts a new broker",
            new CommandExample("Use the next free id", "clusterlog broker add"));
        command.Details =
            "Changes nothing. A broker joins when it starts with an unused id, the address of any member and the "
            + "cluster's join token.";
        command.SetAction((parse, cancellationToken) => RunAsync(new CommandContext(host, parse), cancellationToken));
        return command;
    }

    private static async Task<int> RunAsync(CommandContext context, CancellationToken cancellationToken)
    {
        await using var cluster = context.Connect();
        var brokers = await cluster.ListBrokersAsync(cancellationToken);
        var status = await cluster.GetClusterStatusAsync(cancellationToken);
        var id = brokers.Max(broker => broker.Id.Value) + 1;
        string[] members = [.. brokers.Where(broker => broker.IsConnected).Take(MembersMax).Select(broker => broker.PeerAddress)];
        var text = context.Format == OutputFormat.Json
            ? CliJson.Write(new BrokerAddJson(id, status.ClusterId, members))
            : BrokerText.Add(id, status.ClusterId, members);
        await context.Console.WriteAsync(text, cancellationToken);
        return ExitCode.Success;
    }
}
