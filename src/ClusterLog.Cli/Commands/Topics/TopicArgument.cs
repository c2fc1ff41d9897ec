using System.CommandLine;
using System.CommandLine.Completions;

namespace ClusterLog.Cli.Commands;

/// <summary>The argument that names a topic; the shell completes it from the cluster.</summary>
internal static class TopicArgument
{
    /// <summary>The name of a topic that exists.</summary>
    public static Argument<string> Existing(CliHost host)
    {
        var argument = new VirtualHostOption.NameArgument(host, "TOPIC", "Topic or queue name");
        argument.CompletionSources.Add(context => Complete(host, context));
        return argument;
    }

    /// <summary>The stored names of one or more topics that exist.</summary>
    public static Argument<string[]> Several(CliHost host)
    {
        var argument = new Argument<string[]>("TOPIC")
        {
            Description = "Topic or queue names",
            HelpName = "TOPIC",
            Arity = ArgumentArity.OneOrMore,
            CustomParser = result => VirtualHostOption.Resolve(host, result, (names, virtualHost) =>
                result.Tokens.Select(token => names.Resolve(token.Value, virtualHost)).Distinct().ToArray()),
        };
        argument.CompletionSources.Add(context => Complete(host, context));
        return argument;
    }

    /// <summary>The name of a topic that is to be made.</summary>
    public static Argument<string> New()
    {
        var argument = new Argument<string>("TOPIC")
        {
            Description = "Topic name: up to 249 letters, digits, '.', '_' and '-'",
            HelpName = "TOPIC",
        };
        argument.Validators.Add(NameRule.For("topic"));
        return argument;
    }

    /// <summary>The same as an option, for commands whose argument is something else, or that have none.</summary>
    public static Option<string> Option(CliHost host, bool isRequired = true) =>
        Option(host, "Topic or queue name", takesPatterns: false, isRequired);

    /// <summary>As an option, the name of a topic, or patterns that describe the names of several.</summary>
    public static Option<string> PatternOption(CliHost host) => Option(
        host,
        "Topic name, or a pattern of dot-separated words in which '*' matches one word and '#' any number",
        takesPatterns: true,
        isRequired: true);

    private static Option<string> Option(CliHost host, string description, bool takesPatterns, bool isRequired)
    {
        var option = new VirtualHostOption.NameOption(host, takesPatterns, "--topic", "-t")
        {
            Description = description,
            HelpName = "TOPIC",
            Required = isRequired,
        };
        option.CompletionSources.Add(context => Complete(host, context));
        return option;
    }

    private static IEnumerable<CompletionItem> Complete(CliHost host, CompletionContext context) => NameCompletion.Complete(
        host,
        context,
        static async (cluster, cancellationToken) =>
            (await cluster.ListTopicsAsync(cancellationToken)).Select(static topic => topic.Name));
}
