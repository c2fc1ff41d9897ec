using System.CommandLine;
using System.Text.Json;
using System.Text.Json.Nodes;
using ClusterLog.Cli.Output;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Routing;
using ClusterLog.Protocol.Text;

namespace ClusterLog.Cli.Commands.Routes;

/// <summary>`clusterlog binding create|list|delete`.</summary>
internal static class BindingCommand
{
    public static Command Create(CliHost host) => new CliCommand(
        "binding",
        "Manage AMQP bindings",
        new("Bind a queue", "clusterlog binding create orders billing --routing-key 'eu.#'"),
        new("Print a table", "clusterlog binding list"))
    {
        New(host), List(host), Delete(host),
    };

    private static Command New(CliHost host)
    {
        var command = new CliCommand(
            "create",
            "Bind a queue or an exchange to an exchange",
            new("Match routing keys", "clusterlog binding create orders billing --routing-key 'eu.#'"),
            new("Match headers", "clusterlog binding create amq.headers audit --argument tenant=7"))
        {
            Details = "Needs Read on the source and Write on the destination. Succeeds if the binding exists.",
        };
        var read = AddIdentity(command);

        // A binding has no settings beyond its identity, so creating it again succeeds with or without the option.
        command.Add(Existence.IfNotExists("binding"));
        return RouteRun.Bind(host, command, ExchangeCommand.Hint, async run =>
        {
            var binding = read(run.Parse);
            var exitCode = await run.CreateAsync(binding, Describe(run, binding));
            if (!binding.ToExchange)
            {
                await run.WarnAboutQueueAsync(binding.Destination, binding.VirtualHost);
            }

            return exitCode;
        });
    }

    private static Command List(CliHost host)
    {
        var virtualHost = VirtualHostOption.Create("List only this virtual host");
        var command = new CliCommand(
            "list",
            "List bindings",
            new("Print a table", "clusterlog binding list"),
            new("Print one virtual host as JSON", "clusterlog binding list --vhost shop -o json"))
        {
            virtualHost,
        };
        return RouteRun.Bind(host, command, ExchangeCommand.Hint, async run =>
        {
            var only = run.Parse.GetValue(virtualHost);
            var bindings = (await run.ListAsync<BindingDefinition>())
                .Where(one => only is null || one.VirtualHost == only)
                .OrderBy(static one => one.VirtualHost, StringComparer.Ordinal)
                .ThenBy(static one => one.Source, StringComparer.Ordinal)
                .ThenBy(static one => one.Destination, StringComparer.Ordinal)
                .ThenBy(static one => one.RoutingKey, StringComparer.Ordinal)
                .ToList();
            return await run.PrintAsync(
                new BindingListJson(bindings),
                ["SOURCE", "VHOST", "TO", "DESTINATION", "ROUTING KEY", "ARGUMENTS"],
                bindings,
                ToRow);
        });
    }

    private static Command Delete(CliHost host)
    {
        var command = new CliCommand(
            "delete",
            "Delete the binding with exactly this routing key and these arguments",
            new("Undo a create", "clusterlog binding delete orders billing --routing-key 'eu.#'"),
            new("In a script", "clusterlog binding delete events mails --vhost shop --if-exists"));
        var (read, ifExists) = (AddIdentity(command), Existence.IfExists("binding"));
        command.Add(ifExists);
        return RouteRun.Bind(host, command, "See `clusterlog binding list`.", run =>
        {
            var binding = read(run.Parse);
            return run.DeleteAsync(binding, Describe(run, binding), ifExists);
        });
    }

    /// <summary>Adds the arguments and options that identify a binding, and returns their reader.</summary>
    private static Func<ParseResult, BindingDefinition> AddIdentity(Command command)
    {
        var source = RouteRun.Argument("SOURCE", "Exchange name");
        var destination = RouteRun.Argument("DESTINATION", "Queue name");
        var toExchange = new Option<bool>("--to-exchange") { Description = "The destination is an exchange" };
        var routingKey = new Option<string>("--routing-key")
        {
            Description = "Routing key, or for a topic exchange a pattern with '*' and '#'. Default: empty",
            HelpName = "KEY",
        };
        var arguments = SettingsOption.New("Header to match, or x-match; repeatable", "tenant=7", [], "--argument");
        var typed = new Option<string>("--arguments-json")
        {
            Description = "Arguments as a JSON object, for numbers, booleans and null. --argument gives strings",
            HelpName = "JSON",
        };
        var virtualHost = VirtualHostOption.Create("Virtual host of both ends. Default: /");
        command.Add(source);
        command.Add(destination);
        Array.ForEach<Option>([routingKey, arguments, typed, toExchange, virtualHost], command.Add);
        return parse => new(parse.GetRequiredValue(source), parse.GetRequiredValue(destination))
        {
            VirtualHost = parse.GetValue(virtualHost) ?? QueueNames.DefaultVirtualHost,
            ToExchange = parse.GetValue(toExchange),
            RoutingKey = parse.GetValue(routingKey) ?? "",
            Arguments = ReadArguments(parse.GetValue(typed) ?? "{}", parse.GetValue(arguments) ?? []),
        };
    }

    private static Dictionary<string, JsonNode?> ReadArguments(string json, Dictionary<string, string> strings)
    {
        if (JsonText.Parse(json) is not { ValueKind: JsonValueKind.Object } typed)
        {
            throw new UsageException("""--arguments-json must be a JSON object, such as '{"tenant": 7}'.""");
        }

        var arguments = strings.ToDictionary(static one => one.Key, static JsonNode? (one) => one.Value);
        foreach (var field in typed.EnumerateObject())
        {
            if (!arguments.TryAdd(field.Name, JsonNode.Parse(field.Value.GetRawText())))
            {
                throw new UsageException($"The argument '{field.Name}' is given twice.");
            }
        }

        return arguments;
    }

    /// <summary>In the form of the option that sets them.</summary>
    private static string ShowArguments(IReadOnlyDictionary<string, JsonNode?> arguments) =>
        arguments.Values.All(static value => value?.GetValueKind() == JsonValueKind.String)
            ? RouteRun.Pairs(arguments.Select(static one => KeyValuePair.Create(one.Key, $"{one.Value}")))
            : new JsonObject(arguments).ToJsonString();

    private static string Describe(RouteRun run, BindingDefinition binding) =>
        $"binding from exchange {run.Quote(binding.Source, binding.VirtualHost)} "
        + $"to {KindOfDestination(binding)} {run.Quote(binding.Destination, binding.VirtualHost)} "
        + $"with routing key '{binding.RoutingKey}'";

    private static string KindOfDestination(BindingDefinition binding) => binding.ToExchange ? "exchange" : "queue";

    private static string[] ToRow(BindingDefinition binding) =>
    [
        binding.Source,
        binding.VirtualHost,
        KindOfDestination(binding),
        binding.Destination,
        binding.RoutingKey is "" ? "''" : binding.RoutingKey,
        ShowArguments(binding.Arguments),
    ];
}
