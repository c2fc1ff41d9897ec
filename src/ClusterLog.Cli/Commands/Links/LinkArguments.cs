using System.CommandLine;
using ClusterLog.Cli.Commands.Accounts;

namespace ClusterLog.Cli.Commands.Links;

/// <summary>The names of links and of their topics, with completion.</summary>
internal static class LinkArguments
{
    public static Argument<string> New() => new("LINK") { Description = "Link name", HelpName = "LINK" };

    public static Argument<string> Existing(CliHost host)
    {
        var name = New();
        name.CompletionSources.Add(context => NameCompletion.Complete(
            host,
            context,
            static async (cluster, token) =>
                (await cluster.Links.ListAsync(token)).Select(static link => link.Definition.Name)));
        return name;
    }

    public static Option<string[]> Topics(CliHost host, Argument<string> link)
    {
        var topics = new Option<string[]>("--topic")
        {
            Description = "Only this topic. Repeatable. Default: the whole link",
            HelpName = "TOPIC",
        };
        topics.CompletionSources.Add(context => NameCompletion.Complete(host, context, async (cluster, token) =>
        {
            var found = await cluster.Links.DescribeAsync(context.ParseResult.GetRequiredValue(link), token);
            return found.Mirrors.Select(static mirror => mirror.Topic);
        }));
        return topics;
    }

    /// <summary>The stored names. Tables show queues by their given names, so those are accepted too.</summary>
    public static string[] ReadTopics(AccountRun run, Option<string[]> topics)
    {
        try
        {
            var names = run.Context.Names.Translator;
            return [.. (run.Parse.GetValue(topics) ?? []).Select(topic => names.Resolve(topic, null)).Distinct()];
        }
        catch (ArgumentException error)
        {
            throw new UsageException(error.Message);
        }
    }
}
