using System.CommandLine;

namespace ClusterLog.Cli.Commands;

/// <summary>The argument that names a subscription; the shell completes it from the cluster.</summary>
internal static class SubscriptionArgument
{
    /// <summary>The name of a subscription that exists.</summary>
    public static Argument<string> Existing(CliHost host)
    {
        var argument = new VirtualHostOption.NameArgument(host, "SUBSCRIPTION", "Subscription or queue name");
        argument.CompletionSources.Add(context => NameCompletion.Complete(
            host,
            context,
            static async (cluster, cancellationToken) =>
                (await cluster.ListSubscriptionsAsync(cancellationToken)).Select(static subscription => subscription.Name)));
        return argument;
    }

    /// <summary>The name of a subscription that is to be made.</summary>
    public static Argument<string> New()
    {
        var argument = new Argument<string>("SUBSCRIPTION")
        {
            Description = "Subscription name: up to 249 letters, digits, '.', '_' and '-'",
            HelpName = "SUBSCRIPTION",
        };
        argument.Validators.Add(NameRule.For("subscription"));
        return argument;
    }
}
