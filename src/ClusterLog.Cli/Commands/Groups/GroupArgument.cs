using System.CommandLine;
using System.CommandLine.Completions;

namespace ClusterLog.Cli.Commands;

/// <summary>The argument that names a consumer group; the shell completes it from the cluster.</summary>
internal static class GroupArgument
{
    /// <summary>The name of a group, and the option that lifts the naming rule.</summary>
    public static (Argument<string> Name, Option<bool> AnyName) Create(CliHost host)
    {
        var argument = new Argument<string>("GROUP") { Description = "Group name", HelpName = "GROUP" };
        var anyName = new Option<bool>("--any-name") { Description = "Accept a name that only Kafka clients can use, such as app:billing" };
        argument.Validators.Add(result =>
        {
            if (result.GetResult(anyName) is not { Implicit: false } || result.Tokens is [{ Value: "" }])
            {
                NameRule.For("group")(result);
            }
        });
        argument.CompletionSources.Add(context => Complete(host, context));
        return (argument, anyName);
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
}
