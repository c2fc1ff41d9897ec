using System.CommandLine;
using System.Text;
using ClusterLog.Cli.Output;
using ClusterLog.Client;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Text;

namespace ClusterLog.Cli.Commands;

/// <summary>`clusterlog connection list|close`.</summary>
internal static class ConnectionCommand
{
    private const int UsesShownMax = 3;

    private enum ProtocolChoice
    {
        All = ConnectionProtocol.Unknown,
        Native = ConnectionProtocol.Native,
        Kafka = ConnectionProtocol.Kafka,
        Amqp = ConnectionProtocol.Amqp,
        Aws = ConnectionProtocol.Aws,
        Http = ConnectionProtocol.Http,
        Redis = ConnectionProtocol.Redis,
        Pubsub = ConnectionProtocol.PubSub,
    }

    public static Command Create(CliHost host) => new CliCommand(
        "connection",
        "List and close client connections of any protocol",
        new("List them", "clusterlog connection list"),
        new("Close one", "clusterlog connection close 2-5f1c09be77-41"))
    {
        CreateList(host),
        CreateClose(host),
    };

    private static CliCommand CreateList(CliHost host)
    {
        var protocol = Options.Choice(
            "--protocol", "Only this protocol; aws is SQS, SNS and Kinesis", ProtocolChoice.All);
        var user = Options.Text("--of-user", "USER", "Only this user's connections");
        var broker = Options.Integer("--broker", "Only this broker's connections", min: 1);
        var topic = TopicArgument.Option(host, isRequired: false);
        topic.Description = "Only the producers and consumers of this topic or queue";
        var subscription = new VirtualHostOption.NameOption(host, takesPatterns: false, "--subscription")
        {
            Description = "Only the consumers of this subscription or queue",
            HelpName = "SUBSCRIPTION",
        };
        var list = new CliCommand(
            "list",
            "List the connections of all brokers",
            new("Print a table", "clusterlog connection list"),
            new("Show who produces to and consumes from a topic", "clusterlog connection list --topic orders"),
            new("Print a user's AMQP connections", "clusterlog connection list --protocol amqp --of-user ann -o json"))
        {
            protocol, user, broker, topic, subscription,
        };
        list.Details = "Rates cover the last 5 to 10 seconds, and uses the last minute. JSON also has the tenant, the "
            + "byte totals and all uses. A broker that does not answer gets a warning.";
        list.Aliases.Add("ls");
        list.SetAction((parse, token) => ListAsync(new(host, parse), FilterOf(parse), token));
        return list;

        ConnectionFilter FilterOf(ParseResult parse) => new()
        {
            Protocol = parse.GetValue(protocol) is not ProtocolChoice.All and var one ? (ConnectionProtocol)one : null,
            User = parse.GetValue(user),
            Broker = parse.GetValue(broker) is { } id ? new BrokerId(id) : null,
            Topic = parse.GetValue(topic),
            Subscription = parse.GetValue(subscription),
        };
    }

    private static CliCommand CreateClose(CliHost host)
    {
        var id = new Argument<string>("ID") { Description = "The connection's id", HelpName = "ID" };
        var reason = Options.Text("--reason", "TEXT", "For the audit log and for AMQP clients; at most 200 bytes");
        var close = new CliCommand(
            "close",
            "Close a connection",
            new("Close it", "clusterlog connection close 2-5f1c09be77-41"),
            new("Say why", "clusterlog connection close 2-5f1c09be77-41 --reason \"stuck consumer\""))
        {
            id, reason,
        };
        close.Details = "Most clients connect again. To keep one out, change its user's password or ACLs.";
        close.SetAction((parse, token) =>
            CloseAsync(new(host, parse), parse.GetRequiredValue(id), parse.GetValue(reason), token));
        return close;
    }

    private static async Task<int> ListAsync(
        CommandContext context, ConnectionFilter filter, CancellationToken cancellationToken)
    {
        await using var client = context.CreateClient();
        var list = ConnectionListJson.From(await client.Admin.Connections.ListAsync(filter, cancellationToken));
        var text = context.Format == OutputFormat.Json ? CliJson.Write(list)
            : list.Connections.Count == 0 ? "No connections.\n"
            : ToTable(context, list.Connections);
        await context.Console.WriteAsync(text, cancellationToken);
        foreach (var (broker, reason) in list.Unanswered)
        {
            context.Warn($"The connections of broker {broker} are missing. {reason}");
        }

        if (list.HiddenCount > 0)
        {
            var hidden = HumanFormat.Count(list.HiddenCount, "more connection");
            context.Warn($"Listing {hidden} of other users needs Describe on the cluster.");
        }

        return ExitCode.Success;
    }

    private static async Task<int> CloseAsync(
        CommandContext context, string id, string? reason, CancellationToken cancellationToken)
    {
        await using var client = context.CreateClient();
        await client.Admin.Connections.CloseAsync(id, reason, cancellationToken);
        var text = context.Format == OutputFormat.Json
            ? CliJson.Write(new ConnectionClosedJson(id, Closed: true))
            : $"Closed connection {id}.\n";
        await context.Console.WriteAsync(text, cancellationToken);
        return ExitCode.Success;
    }

    private static string ToTable(CommandContext context, IReadOnlyList<ConnectionJson> connections)
    {
        var table = new TextTable(
            "ID", "PROTOCOL", "USER", "ADDRESS", "TLS", ">AGE", ">IN", ">OUT", "CLIENT", "SOFTWARE", "USES");
        foreach (var one in connections)
        {
            var uses = string.Join(", ", one.Uses.Take(UsesShownMax).Select(Describe));
            table.Add(
                one.Id,
                one.Protocol,
                one.User,
                one.Address,
                one.IsEncrypted ? "yes" : "no",
                HumanFormat.Duration(TimeSpan.FromMilliseconds(one.AgeMs)),
                HumanFormat.BytesPerSecond(one.BytesInPerSecond),
                HumanFormat.BytesPerSecond(one.BytesOutPerSecond),
                one.ClientName ?? "-",
                one.Software ?? "-",
                one.Uses.Count == 0 ? "-" : one.Uses.Count > UsesShownMax ? $"{uses}, ..." : uses);
        }

        var text = new StringBuilder();
        table.AppendTo(text, context.Console.Palette);
        return text.ToString();
    }

    private static string Describe(ConnectionUseJson use) =>
        $"{use.Role} of {use.Subscription ?? use.Topic}{(use.Group is null ? "" : $" in group {use.Group}")}";
}
