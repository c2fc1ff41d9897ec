using System.CommandLine;
using System.CommandLine.Parsing;
using ClusterLog.Client;
using ClusterLog.Protocol;

namespace ClusterLog.Cli.Commands;

/// <summary>
/// A name that is not a legal topic name and names no queue or group is a usage error. Only the cluster can tell, so
/// this asks it before the command runs. Legal names, and queues with a virtual host, cost no request.
/// </summary>
internal static class GivenNameCheck
{
    /// <exception cref="UsageException">A name is neither legal nor a queue's.</exception>
    public static async Task RunAsync(CliHost host, ParseResult parse, CancellationToken cancellationToken)
    {
        host.ClientOptions = null;
        var command = parse.CommandResult;
        if (parse.Action != command.Command.Action)
        {
            return;
        }

        await CheckGroupAsync(host, parse, cancellationToken);
        foreach (var result in command.Children)
        {
            if (result.Tokens is not [{ Value: var name }] || TopicName.IsValid(name)
                || FindStoredName(result) is not { } stored || stored == name
                || QueueName.Split(name, VirtualHostOption.Of(command)).VirtualHost is not null)
            {
                continue;
            }

            var context = new CommandContext(host, parse);
            host.ClientOptions = context.ClientOptions;
            await using var cluster = context.Connect();
            if (await IsMissingAsync(() => cluster.DescribeTopicAsync(stored, cancellationToken))
                && await IsMissingAsync(() => cluster.DescribeSubscriptionAsync(stored, cancellationToken)))
            {
                throw new UsageException(
                    $"There is no queue '{name}'. A topic's or subscription's name is 1 to "
                    + $"{ProtocolLimits.TopicNameLengthMax} letters, digits, '.', '_' or '-', and not '.' or '..'.");
            }
        }
    }

    private static async Task CheckGroupAsync(CliHost host, ParseResult parse, CancellationToken cancellationToken)
    {
        var argument = parse.CommandResult.Command.Arguments.OfType<GroupArgument.NameArgument>().FirstOrDefault();
        if (argument is null
            || parse.GetValue(argument.AnyName)
            || parse.GetValue(argument) is not { } name
            || TopicName.IsValid(name))
        {
            return;
        }

        var context = new CommandContext(host, parse);
        host.ClientOptions = context.ClientOptions;
        await using var cluster = context.Connect();
        if (await IsMissingAsync(() => cluster.DescribeGroupAsync(name, cancellationToken)))
        {
            throw new UsageException($"There is no such group. {NameRule.Describe("group", name)}");
        }
    }

    private static string? FindStoredName(SymbolResult result) => result switch
    {
        ArgumentResult { Argument: VirtualHostOption.NameArgument { MustExist: true } } argument =>
            argument.GetValueOrDefault<string>(),
        OptionResult { Option: VirtualHostOption.NameOption { MustExist: true } } option =>
            option.GetValueOrDefault<string>(),
        _ => null,
    };

    private static async Task<bool> IsMissingAsync(Func<Task> describe)
    {
        try
        {
            await describe();
            return false;
        }
        catch (ClusterLogException error) when (error.Code is ErrorCode.UnknownTopic or ErrorCode.UnknownSubscription
            or ErrorCode.UnknownGroup or ErrorCode.InvalidArgument or ErrorCode.AccessDenied)
        {
            // The command itself may need no right to describe.
            return error.Code != ErrorCode.AccessDenied;
        }
    }
}
