using System.CommandLine;
using System.Text;
using System.Text.Json.Nodes;
using ClusterLog.Cli.Commands.Accounts;
using ClusterLog.Cli.Output;
using ClusterLog.Cli.Records;
using ClusterLog.Client;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Text;

namespace ClusterLog.Cli.Commands.Routes;

/// <summary>`clusterlog exchange publish` and `clusterlog sns publish`.</summary>
internal sealed class PublishCommand(string noun, string propertyExample)
{
    private static readonly UTF8Encoding StrictUtf8 = new(false, throwOnInvalidBytes: true);

    private readonly Argument<string?> _message = new("MESSAGE")
    {
        Description = "The message. Without it, each line of standard input that is not empty is one",
        HelpName = "MESSAGE",
        Arity = ArgumentArity.ZeroOrOne,
    };

    private readonly Option<Dictionary<string, string>?> _fields = SettingsOption.New(
        $"Text {noun}; repeatable. NAME:=JSON gives another type, as in size:=7", "region=eu", [], $"--{noun}");

    private readonly Option<Dictionary<string, string>?> _properties = SettingsOption.New(
        $"Property, such as {propertyExample}; repeatable", propertyExample, [], "--property");

    private delegate Task<PublishReport> Sender(AccountRun run, ReadOnlyMemory<byte> body);

    public static Command ForExchange(CliHost host)
    {
        var input = new PublishCommand("header", "content_type=application/json");
        var name = RouteRun.Argument("EXCHANGE", "Exchange name");
        var key = Options.Text("--routing-key", "KEY", "What the bindings match");
        var virtualHost = VirtualHostOption.Create("Virtual host. Default: /");
        var command = new CliCommand(
            "publish",
            "Publish messages through an exchange",
            new("Send one message", "clusterlog exchange publish orders hello --routing-key orders.eu"),
            new("Send each line of a file", "clusterlog exchange publish events < events.jsonl"))
        {
            name, key, virtualHost,
        };
        return input.Bind(host, command, ExchangeCommand.Hint, (run, body) =>
        {
            var message = new ExchangeMessage(run.Parse.GetRequiredValue(name), body)
            {
                VirtualHost = run.Parse.GetValue(virtualHost) ?? QueueNames.DefaultVirtualHost,
                RoutingKey = run.Parse.GetValue(key) ?? "",
                Headers = input.ReadFields(run.Parse),
                Properties = run.Parse.GetValue(input._properties) ?? [],
            };
            return run.Client.Routes.PublishAsync(message, run.Cancel);
        });
    }

    public static Command ForSnsTopic(CliHost host)
    {
        var input = new PublishCommand("attribute", "Subject=Shipped");
        var name = RouteRun.Argument("TOPIC", "SNS topic name");
        var command = new CliCommand(
            "publish",
            "Publish messages through an SNS topic",
            new("Send one message", "clusterlog sns publish orders hello --attribute region=eu"),
            new("To a FIFO topic", "clusterlog sns publish orders.fifo hello --property MessageGroupId=7"))
        {
            name,
        };
        return input.Bind(host, command, SnsCommand.Hint, (run, body) =>
        {
            var message = new SnsMessage(run.Parse.GetRequiredValue(name), StrictUtf8.GetString(body.Span))
            {
                Attributes = input.ReadFields(run.Parse),
                Properties = run.Parse.GetValue(input._properties) ?? [],
            };
            return run.Client.Routes.PublishAsync(message, run.Cancel);
        });
    }

    private Command Bind(CliHost host, CliCommand command, string hint, Sender send)
    {
        command.Add(_message);
        command.Add(_fields);
        command.Add(_properties);
        command.Details = "Exits with 1 if a message matches no route, because it is then not stored.";
        return RouteRun.Bind(host, command, hint, run => PublishAsync(run.Account, send));
    }

    private async Task<int> PublishAsync(AccountRun run, Sender send)
    {
        long messages = 0;
        long unrouted = 0;
        try
        {
            await foreach (var body in ReadMessagesAsync(run))
            {
                if (messages > 0 && run.Parse.GetValue(_properties)?.ContainsKey("MessageDeduplicationId") is true)
                {
                    throw new UsageException("Further lines would be dropped, as they share a MessageDeduplicationId.");
                }

                unrouted += (await send(run, body)).IsRouted ? 0 : 1;
                messages++;
            }
        }
        catch (Exception) when (messages > 0)
        {
            run.Context.Warn($"Published {HumanFormat.Count(messages, "message")} before the failure.");
            throw;
        }

        var lost = unrouted == 0 ? "" : $" Not stored, because no route matched: {HumanFormat.Count(unrouted)}.";
        await run.WriteAsync(
            new PublishedJson(messages, unrouted), $"Published {HumanFormat.Count(messages, "message")}.{lost}\n");
        return unrouted == 0 ? ExitCode.Success : ExitCode.Failed;
    }

    private async IAsyncEnumerable<ReadOnlyMemory<byte>> ReadMessagesAsync(AccountRun run)
    {
        if (run.Parse.GetValue(_message) is { } only)
        {
            yield return Encoding.UTF8.GetBytes(only);
            yield break;
        }

        var input = await InputEncoding.ToUtf8Async(run.Context.Console.Input, isText: true, run.Cancel);
        var lines = new LineReader(input) { SplitsAtReturn = true };
        while (await lines.FillAsync(run.Cancel))
        {
            while (lines.TryReadLine(out var line))
            {
                line = LineRecordReader.WithoutMark(line);
                if (!line.IsEmpty)
                {
                    yield return line;
                }
            }
        }
    }

    private JsonObject ReadFields(ParseResult parse)
    {
        var fields = new JsonObject();
        foreach (var (name, value) in parse.GetValue(_fields) ?? [])
        {
            if (!name.EndsWith(':'))
            {
                fields[name] = value;
                continue;
            }

            fields[name[..^1]] = JsonText.Parse(value) is not null
                ? JsonNode.Parse(value)
                : throw new UsageException($"{_fields.Name} {PrintableText.Shorten(name)}= needs valid JSON.");
        }

        return fields;
    }
}
