using System.CommandLine;
using System.CommandLine.Parsing;
using ClusterLog.Cli.Delivery;
using ClusterLog.Cli.Output;
using ClusterLog.Protocol.Text;

namespace ClusterLog.Cli.Commands;

/// <summary>`clusterlog why`.</summary>
internal static class WhyCommand
{
    private const string Details =
        "Prints each reason with its evidence and the command that mends it, and then what could not be checked. "
        + "Rights are checked for the login that runs it, so use the consumer's login if you suspect them. Like "
        + "`subscription peek`, it leases nothing. Exits with 0 whether or not it finds a reason.";

    public static Command Create(CliHost host)
    {
        // The name may be a group's, which only Kafka's rules restrict.
        var name = new VirtualHostOption.NameArgument(host, "NAME", "Queue, subscription or consumer group name")
        {
            MustExist = false,
        };
        name.CompletionSources.AddRange(SubscriptionArgument.Existing(host).CompletionSources);
        var position = new Argument<RecordPosition?>("POSITION")
        {
            Description = "One record's TOPIC/PARTITION@OFFSET, such as orders/0@17",
            HelpName = "POSITION",
            Arity = ArgumentArity.ZeroOrOne,
            CustomParser = result => ParsePosition(host, result),
        };
        var isGroup = new Option<bool>("--group")
        {
            Description = "The name is a consumer group's, even if a subscription has it too",
        };
        var exchange = RouteOption("--exchange", "NAME", "Also check the route from this exchange to the queue");
        var routingKey = RouteOption("--routing-key", "KEY", "With --exchange: the message's routing key");
        var snsTopic = Options.Text("--sns-topic", "NAME", "Also check the route from this SNS topic to the queue");
        var command = new CliCommand(
            "why",
            "Explain why a message does not arrive",
            new("Ask about a queue or a group", "clusterlog why billing"),
            new("Ask about one record", "clusterlog why billing orders/0@17"),
            new("Check a route too", "clusterlog why billing --exchange orders --routing-key eu.paid"))
        {
            name, position, isGroup, exchange, routingKey, snsTopic,
        };
        command.Details = Details;
        command.Validators.Add(result =>
        {
            if (result.GetResult(routingKey) is not null && result.GetResult(exchange) is null)
            {
                result.AddError("--routing-key needs --exchange.");
            }
        });
        command.SetAction((parse, cancellationToken) =>
        {
            var question = new WhyQuestion(parse.GetResult(name)!.Tokens[0].Value, parse.GetRequiredValue(name))
            {
                VirtualHost = VirtualHostOption.Of(parse.CommandResult),
                IsGroup = parse.GetValue(isGroup),
                Position = parse.GetValue(position),
                Exchange = parse.GetValue(exchange),
                RoutingKey = parse.GetValue(routingKey),
                SnsTopic = parse.GetValue(snsTopic),
            };
            return RunAsync(new CommandContext(host, parse), question, cancellationToken);
        });
        return command;
    }

    // The value can be empty, as the name of the default exchange is.
    private static Option<string?> RouteOption(string name, string helpName, string description) =>
        new(name) { Description = description, HelpName = helpName };

    private static RecordPosition? ParsePosition(CliHost host, ArgumentResult result)
    {
        var text = result.Tokens[0].Value;
        if (RecordPosition.Parse(text) is not { } position)
        {
            var found = PrintableText.Shorten(text);
            result.AddError($"POSITION must be TOPIC/PARTITION@OFFSET, such as orders/0@17; found '{found}'.");
            return null;
        }

        var topic = VirtualHostOption.Resolve(host, result, (names, vhost) => names.Resolve(position.Topic, vhost));
        return topic is null ? null : position with { Partition = position.Partition with { Topic = topic } };
    }

    private static async Task<int> RunAsync(
        CommandContext context, WhyQuestion question, CancellationToken cancellationToken)
    {
        await using var client = context.CreateClient();
        var answer = await new WhyRun(client, question, cancellationToken).AnswerAsync();
        var isJson = context.Format == OutputFormat.Json;
        var text = isJson ? CliJson.Write(answer) : WhyText.Write(answer, context.Console.Palette);
        context.Names.IsVerbatim = !isJson;
        await context.Console.WriteAsync(text, cancellationToken);
        return ExitCode.Success;
    }
}
