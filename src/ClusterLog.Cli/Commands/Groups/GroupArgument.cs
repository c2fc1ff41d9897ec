using System.CommandLine;
using System.CommandLine.Completions;

namespace ClusterLog.Cli.Commands;

/// <summary>The argument that names a consumer group; the shell completes it from the cluster.</summary>
internal static class GroupArgument
{
    /// <summary>The name of a group, and the option that lifts the naming rule.</summary>
    public static (Argument<string> Name, Option<bool> AnyName) Create(CliHost host)
    {
        var argument = new NameArgument { Description = "Group name", HelpName = "GROUP" };
        argument.Validators.Add(result =>
        {
            if (result.Tokens is [{ Value: "" }])
            {
                NameRule.For("group")(result);
            }
        });
        argument.CompletionSources.Add(context => Complete(host, context));
        return (argument, argument.AnyName);
    }

    /// <summary>The same as an option, for a command that works without a group too.</summary>
    public static Option<string?> Option(CliHost host, string description)
    {
        var option = new Option<string?>("--group", "-g") { Description = description, HelpName = "GROUP" };
        option.Validators.Add(NameRule.For("group"));
        option.CompletionSources.Add(context => Complete(host, context));
        return option;
    }

    private static IEnumerable<CompletionItem> Complete(CliHost host, CompletionContext context) => NameCompletion.Complete(
        host,
        context,
        static async (cluster, cancellationToken) =>
            (await cluster.ListGroupsAsync(cancellationToken)).Select(static group => group.Name));

    /// <summary>Takes a name that only Kafka clients can use if <see cref="GivenNameCheck"/> finds the group.</summary>
    internal sealed class NameArgument() : Argument<string>("GROUP")
    {
        public Option<bool> AnyName { get; } = new("--any-name")
        {
            Description = "Accept a name that only Kafka clients can use, such as app:billing, if no group has it",
        };
    }
}
