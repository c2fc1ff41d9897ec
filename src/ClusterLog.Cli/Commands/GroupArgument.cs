using System.CommandLine;
using System.CommandLine.Completions;

namespace ClusterLog.Cli.Commands;

/// <summary>The argument that names a consumer group; the shell completes it from the cluster.</summary>
internal static class GroupArgument
{
    /// <summary>The name of a group.</summary>
    public static Argument<string> Create(CliHost host)
    {
        var argument = new Argument<string>("GROUP") { Description = "Group name", HelpName = "GROUP" };
        argument.Validators.Add(NameRule.For("group"));
        argument.CompletionSources.Add(context => Complete(host, context));
        return argument;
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
