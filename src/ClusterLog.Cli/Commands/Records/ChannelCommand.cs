using System.CommandLine;
using System.Text;
using ClusterLog.Cli.Output;
using ClusterLog.Cli.Records;
using ClusterLog.Client;
using ClusterLog.Protocol.Channels;
using ClusterLog.Protocol.Text;

namespace ClusterLog.Cli.Commands;

/// <summary>`clusterlog channel publish|subscribe|list`.</summary>
internal static class ChannelCommand
{
    public static Command Create(CliHost host) => new CliCommand(
        "channel",
        "Broadcast messages that are not stored",
        new("Print a channel's messages", "clusterlog channel subscribe news"),
        new("Send one", "clusterlog channel publish news hello"))
    {
        CreatePublish(host),
        CreateSubscribe(host),
        CreateList(host),
    };

    private static CliCommand CreatePublish(CliHost host)
    {
        var channel = new Argument<string>("CHANNEL") { Description = "The channel's name", HelpName = "CHANNEL" };
        var message = new Argument<string?>("MESSAGE")
        {
            Description = "The message. Without it, each line of standard input is one",
            HelpName = "MESSAGE",
            Arity = ArgumentArity.ZeroOrOne,
        };
        var publish = new CliCommand(
            "publish",
            "Send messages to the current subscribers of a channel",
            new("Send one message", "clusterlog channel publish news hello"),
            new("Send each line of a file", "clusterlog channel publish news < news.txt"))
        {
            channel, message,
        };
        publish.SetAction((parse, token) =>
            PublishAsync(new(host, parse), parse.GetRequiredValue(channel), parse.GetValue(message), token));
        return publish;
    }

    private static CliCommand CreateSubscribe(CliHost host)
    {
        var channels = new Argument<string[]>("CHANNEL")
        {
            Description = "The channels' names",
            HelpName = "CHANNEL",
            Arity = ArgumentArity.ZeroOrMore,
        };
        var patterns = new Option<string[]>("--pattern")
        {
            Description = "Also the channels that match a glob with *, ? or [a-z]. Repeatable",
            HelpName = "GLOB",
        };
        var count = Options.Long("--max", "Stop after N messages", min: 1).WithAlias("--limit");
        var subscribe = new CliCommand(
            "subscribe",
            "Print the messages that are published from now on",
            new("Print each value on a line", "clusterlog channel subscribe news alerts"),
            new("Show the channels too", "clusterlog channel subscribe --pattern \"news.*\" -o json"))
        {
            channels, patterns, count,
        };
        subscribe.SetAction((parse, token) => SubscribeAsync(
            new(host, parse),
            parse.GetValue(channels) ?? [],
            parse.GetValue(patterns) ?? [],
            parse.GetValue(count),
            token));
        return subscribe;
    }

    private static CliCommand CreateList(CliHost host)
    {
        var filter = Options.Text("--filter", "GLOB", "Only the names that match");
        var list = new CliCommand(
            "list",
            "List the channels and patterns that have subscribers",
            new("Print a table", "clusterlog channel list"),
            new("Print some as JSON", "clusterlog channel list --filter \"news.*\" -o json"))
        {
            filter,
        };
        list.Aliases.Add("ls");
        list.SetAction((parse, token) => ListAsync(new(host, parse), parse.GetValue(filter), token));
        return list;
    }

    private static async Task<int> PublishAsync(
        CommandContext context, string channel, string? message, CancellationToken cancellationToken)
    {
        await using var client = context.CreateClient();
        var (messages, receivers) = message is null
            ? await PublishLinesAsync(client.Channels, channel, context.Console.Input, cancellationToken)
            : (1, await client.Channels.PublishAsync(channel, Encoding.UTF8.GetBytes(message), cancellationToken));
        var text = context.Format == OutputFormat.Json
            ? CliJson.Write(new ChannelPublishedJson(channel, messages, receivers))
            : $"Published {HumanFormat.Count(messages, "message")} to {HumanFormat.Count(receivers, "receiver")}.\n";
        await context.Console.WriteAsync(text, cancellationToken);
        return ExitCode.Success;
    }

    private static async Task<(long Messages, long Receivers)> PublishLinesAsync(
        ChannelClient channels, string channel, Stream input, CancellationToken cancellationToken)
    {
        var (lines, receivers) = (new LineReader(input, lineBytesMax: ChannelLimits.MessageBytesMax), 0L);
        List<Task<int>> sent = [];
        while (await lines.FillAsync(cancellationToken))
        {
            do
            {
                sent.Clear();
                while (sent.Count < ChannelLimits.ItemsMax && lines.TryReadLine(out var line))
                {
                    sent.Add(channels.PublishAsync(channel, line, cancellationToken));
                }

                receivers += (await Task.WhenAll(sent)).Sum();
            }
            while (sent.Count > 0);
        }

        return (lines.Lines, receivers);
    }

    private static async Task<int> SubscribeAsync(
        CommandContext context, string[] channels, string[] patterns, long? count, CancellationToken cancellationToken)
    {
        if (channels.Length + patterns.Length == 0)
        {
            throw new UsageException("Give a channel or --pattern.");
        }

        await using var client = context.CreateClient();
        await using var subscription = await client.Channels.SubscribeAsync(channels, patterns, cancellationToken);
        try
        {
            await foreach (var message in subscription.WithCancellation(cancellationToken))
            {
                await context.Console.Output.WriteAsync(LineOf(context, message), cancellationToken);
                await context.Console.Output.FlushAsync(cancellationToken);
                if (--count == 0)
                {
                    break;
                }
            }
        }
        catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
        {
            // Ctrl+C is the usual way to end it.
        }

        return ExitCode.Success;
    }

    private static byte[] LineOf(CommandContext context, ChannelMessage message) =>
        context.Format == OutputFormat.Json
            ? Encoding.UTF8.GetBytes(CliJson.WriteLine(ChannelMessageJson.From(message)))
        : context.Console.IsOutputTerminal
            ? Encoding.UTF8.GetBytes(PrintableText.Escape(message.ValueAsString()) + "\n")
        : [.. message.Value.Span, (byte)'\n'];

    private static async Task<int> ListAsync(
        CommandContext context, string? filter, CancellationToken cancellationToken)
    {
        await using var client = context.CreateClient();
        var channels = await client.Channels.ListAsync(filter, cancellationToken);
        var text = context.Format == OutputFormat.Json ? CliJson.Write(new ChannelListJson(channels))
            : channels.Count == 0 ? "No channel has subscribers.\n"
            : ToTable(context, channels);
        await context.Console.WriteAsync(text, cancellationToken);
        return ExitCode.Success;
    }

    private static string ToTable(CommandContext context, IReadOnlyList<ChannelDescription> channels)
    {
        var (table, text) = (new TextTable("NAME", "TYPE", ">SUBSCRIBERS"), new StringBuilder());
        foreach (var one in channels)
        {
            table.Add(one.Name, one.IsPattern ? "pattern" : "channel", HumanFormat.Count(one.Subscribers));
        }

        table.AppendTo(text, context.Console.Palette);
        return text.ToString();
    }
}
