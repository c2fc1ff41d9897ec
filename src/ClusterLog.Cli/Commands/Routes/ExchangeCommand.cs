using System.CommandLine;
using System.Text.Json.Nodes;
using ClusterLog.Cli.Output;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Routing;

namespace ClusterLog.Cli.Commands.Routes;

/// <summary>`clusterlog exchange create|list|delete|publish`.</summary>
internal static class ExchangeCommand
{
    public const string Hint = "See `clusterlog exchange list`.";

    public static Command Create(CliHost host) => new CliCommand(
        "exchange",
        "Manage AMQP exchanges",
        new("Create an exchange", "clusterlog exchange create orders --type topic"),
        new("Print a table", "clusterlog exchange list"))
    {
        New(host), List(host), Delete(host), PublishCommand.ForExchange(host),
    };

    private static Command New(CliHost host)
    {
        var (name, virtualHost) = (RouteRun.Argument("EXCHANGE", "Exchange name"), VirtualHost());
        var type = Options.Create(
            "--type",
            "TYPE",
            $"How bindings match messages: {string.Join(", ", ExchangeTypes.All)}. Default: direct",
            $"one of {string.Join(", ", ExchangeTypes.All)}",
            static (string text, out string value) => ExchangeTypes.All.Contains(value = text.ToLowerInvariant()));
        type.CompletionSources.Add([.. ExchangeTypes.All]);
        var arguments = SettingsOption.New("Exchange argument; repeatable", "x-delayed-type=direct", [], "--argument");
        var autoDelete = new Option<bool>("--auto-delete") { Description = "Delete it when it loses its last binding" };
        var isInternal = new Option<bool>("--internal") { Description = "Accept messages only from other exchanges" };
        var alternate = Options.Text("--alternate-exchange", "EXCHANGE", "Exchange for unroutable messages");
        var ifNotExists = Existence.IfNotExists("exchange");
        var command = new CliCommand(
            "create",
            "Create a durable exchange",
            new("Route by patterns", "clusterlog exchange create orders --type topic"),
            new("In a virtual host", "clusterlog exchange create events --type fanout --vhost shop"))
        {
            name, type, autoDelete, isInternal, alternate, arguments, virtualHost, ifNotExists,
        };
        command.Details = "As in AMQP, this succeeds if the exchange exists with the same settings.";
        return RouteRun.Bind(host, command, Hint, run =>
        {
            var parse = run.Parse;
            var typeName = parse.GetValue(type) ?? "direct";
            var exchange = new ExchangeDefinition(parse.GetRequiredValue(name), typeName)
            {
                VirtualHost = parse.GetValue(virtualHost) ?? QueueNames.DefaultVirtualHost,
                AutoDelete = parse.GetValue(autoDelete),
                Internal = parse.GetValue(isInternal),
                AlternateExchange = parse.GetValue(alternate),
                Arguments = (parse.GetValue(arguments) ?? [])
                    .ToDictionary(static one => one.Key, static JsonNode? (one) => one.Value),
            };
            return run.CreateAsync(exchange, $"exchange {run.Quote(exchange.Name, exchange.VirtualHost)}", ifNotExists);
        });
    }

    private static Command List(CliHost host)
    {
        var virtualHost = VirtualHostOption.Create("List only this virtual host");
        var command = new CliCommand(
            "list",
            "List exchanges, without the built-in ones",
            new("Print a table", "clusterlog exchange list"),
            new("Print one virtual host as JSON", "clusterlog exchange list --vhost shop -o json"))
        {
            virtualHost,
        };
        return RouteRun.Bind(host, command, Hint, async run =>
        {
            var only = run.Parse.GetValue(virtualHost);
            var exchanges = (await run.ListAsync<ExchangeDefinition>())
                .Where(one => only is null || one.VirtualHost == only)
                .OrderBy(static one => one.VirtualHost, StringComparer.Ordinal)
                .ThenBy(static one => one.Name, StringComparer.Ordinal)
                .ToList();
            return await run.PrintAsync(
                new ExchangeListJson(exchanges),
                ["EXCHANGE", "VHOST", "TYPE", "AUTO-DELETE", "INTERNAL", "ALTERNATE"],
                exchanges,
                ToRow);
        });
    }

    private static Command Delete(CliHost host)
    {
        var (name, virtualHost) = (RouteRun.Argument("EXCHANGE", "Exchange name"), VirtualHost());
        var (yes, ifExists) = (Confirmation.Option(), Existence.IfExists("exchange"));
        var command = new CliCommand(
            "delete",
            "Delete an exchange and its bindings",
            new("Ask for confirmation", "clusterlog exchange delete orders"),
            new("In a script", "clusterlog exchange delete events --vhost shop --yes --if-exists"))
        {
            name, virtualHost, yes, ifExists,
        };
        return RouteRun.Bind(host, command, Hint, async run =>
        {
            var exchange = new ExchangeDefinition(run.Parse.GetRequiredValue(name), Type: "")
            {
                VirtualHost = run.Parse.GetValue(virtualHost) ?? QueueNames.DefaultVirtualHost,
            };
            var what = $"exchange {run.Quote(exchange.Name, exchange.VirtualHost)}";
            return await run.ConfirmDeleteAsync(yes, $"{what} and its bindings")
                ? await run.DeleteAsync(exchange, what, ifExists)
                : ExitCode.Failed;
        });
    }

    private static Option<string?> VirtualHost() => VirtualHostOption.Create("Virtual host. Default: /");

    private static string[] ToRow(ExchangeDefinition exchange) =>
    [
        exchange.Name,
        exchange.VirtualHost,
        exchange.Type,
        exchange.AutoDelete ? "yes" : "no",
        exchange.Internal ? "yes" : "no",
        exchange.AlternateExchange ?? "-",
    ];
}
