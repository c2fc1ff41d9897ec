using System.CommandLine;
using System.Text;
using ClusterLog.Cli.Connection;
using ClusterLog.Cli.Output;
using ClusterLog.Cli.Records;
using ClusterLog.Client;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Text;

namespace ClusterLog.Cli.Commands;

/// <summary>`clusterlog dlq show` and `clusterlog dlq edit`.</summary>
internal static class SingleLetterCommands
{
    private const string PositionHelp = "The original's TOPIC/PARTITION@OFFSET, as `dlq peek` prints it";

    public static Command CreateShow(CliHost host)
    {
        var source = new LetterSourceArgument(host);
        var position = new Argument<string?>("POSITION")
        {
            Description = PositionHelp + ". Default: that of the oldest letter",
            HelpName = "POSITION",
            Arity = ArgumentArity.ZeroOrOne,
        };
        var command = new CliCommand(
            "show",
            "Print one dead letter with its exceptions and stack trace",
            new("Show the oldest", "clusterlog dlq show mails"),
            new("Show one of a group", "clusterlog dlq show billing orders/0@17 --group"))
        {
            source.Name, position, source.IsGroup,
        };
        command.Details = "JSON output is that of `consume`.";
        command.SetAction(async (parse, cancellationToken) =>
        {
            var context = new CommandContext(host, parse);
            await using var cluster = context.Connect();
            var name = await source.ResolveAsync(parse, cluster, cancellationToken);
            var letter = await FindAsync(context, cluster, name, parse.GetValue(position), cancellationToken);
            if (context.Format != OutputFormat.Json)
            {
                await context.Console.WriteAsync(DeadLetterText.Show(letter), cancellationToken);
                return ExitCode.Success;
            }

            using var output = new RecordOutput(context, cluster, false, static buffer => new JsonRecordWriter(buffer));
            output.Write(letter);
            await output.FlushAsync(cancellationToken);
            return ExitCode.Success;
        });
        return command;
    }

    public static Command CreateEdit(CliHost host)
    {
        var source = new LetterSourceArgument(host);
        var position = new Argument<string>("POSITION") { Description = PositionHelp, HelpName = "POSITION" };
        var value = Options.Text("--value", "TEXT", "The copy's value. Default: unchanged");
        var key = Options.Text("--key", "TEXT", "The copy's key. Default: unchanged");
        var type = Options.Text("--type", "NAME", "The copy's type name. Default: unchanged");
        var command = new CliCommand(
            "edit",
            "Redrive one dead letter as a changed copy",
            new("Correct a value", "clusterlog dlq edit mails mails/0@17 --value '{\"to\":\"a@example.com\"}'"),
            new("Correct a key", "clusterlog dlq edit billing orders/0@17 --group --key order-7"))
        {
            source.Name, position, source.IsGroup, value, key, type,
        };
        command.Details = "A subscription's copy goes to the original's topic, so every reader of that topic gets it. "
            + "A group's copy goes only to the group. An inbox takes the copy for the original.";
        command.Validators.Add(result =>
        {
            if (result.GetResult(value) is null && result.GetResult(key) is null && result.GetResult(type) is null)
            {
                result.AddError("Give --value, --key or --type. To deliver letters unchanged, use `dlq redrive`.");
            }
        });
        command.SetAction(async (parse, cancellationToken) =>
        {
            var context = new CommandContext(host, parse);
            await using var cluster = context.Connect();
            var name = await source.ResolveAsync(parse, cluster, cancellationToken);
            var letter = await FindAsync(context, cluster, name, parse.GetValue(position), cancellationToken);
            var options = EditOptions(letter, parse.GetValue(key), parse.GetValue(value), parse.GetValue(type));

            // Not cancelled: stopping between its two steps would deliver the copy and keep the letter.
            var result = await cluster.RedriveAsync(name, options, CancellationToken.None);
            if (result.Redriven == 0)
            {
                throw new ClusterLogException(
                    ErrorCode.InvalidArgument,
                    result.Gone > 0
                        ? "The letter stays, because the subscription would not deliver its copy."
                        : "Nothing changed: the letter was redriven or purged meanwhile, or another client holds it.");
            }

            var text = context.Format == OutputFormat.Json
                ? CliJson.Write(new DeadLettersRedrivenJson(name, result.Redriven, result.Gone))
                : DeadLetterText.Redriven(name, result, areCopies: true);
            await context.Console.WriteAsync(text, cancellationToken);
            return ExitCode.Success;
        });
        return command;
    }

    private static RedriveOptions EditOptions(ConsumedRecord letter, string? key, string? value, string? type) =>
        RedriveOptions.Of(letter) with
        {
            Copies = true,
            EditCopy = copy =>
            {
                if (key is not null)
                {
                    copy = copy with { Key = Encoding.UTF8.GetBytes(key) };
                }

                if (type is not null)
                {
                    copy = copy with { Headers = TypeHeader.Set(copy.Headers, type) };
                }

                return value is null ? copy : copy with { Value = Encoding.UTF8.GetBytes(value) };
            },
        };

    /// <summary>The oldest waiting letter of the record at a position, or of any record.</summary>
    private static async Task<ConsumedRecord> FindAsync(
        CommandContext context, ICluster cluster, string name, string? position, CancellationToken cancellationToken)
    {
        await foreach (var letter in cluster.ReadDeadLettersAsync(name, cancellationToken))
        {
            var stored = DeadLetterText.Position(letter);
            if (position is null || position == stored || position == context.Names.Translator.Show(stored))
            {
                return letter;
            }
        }

        var which = position is null ? "" : $" for '{PrintableText.Shorten(position)}'";
        throw new ClusterLogException(
            ErrorCode.OffsetOutOfRange, $"No dead letter of {DeadLetterText.Source(name)} is waiting{which}.");
    }
}
