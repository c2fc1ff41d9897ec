using System.CommandLine;
using ClusterLog.Cli.Connection;
using ClusterLog.Client;
using ClusterLog.Protocol;

namespace ClusterLog.Cli.Commands;

/// <summary>The argument and the option with which a `dlq` command names a subscription or a consumer group.</summary>
internal sealed class LetterSourceArgument
{
    public LetterSourceArgument(CliHost host, bool isOptional = false)
    {
        Name = SubscriptionArgument.Existing(host);
        Name.Description = "Subscription, queue or consumer group name";
        Name.Arity = isOptional ? ArgumentArity.ZeroOrOne : ArgumentArity.ExactlyOne;
    }

    public Argument<string> Name { get; }

    public Option<bool> IsGroup { get; } = new("--group")
    {
        Description = "The name is a consumer group's, even if a subscription has it too",
    };

    /// <summary>The name that the client's calls take.</summary>
    public async Task<string> ResolveAsync(ParseResult parse, ICluster cluster, CancellationToken cancellationToken)
    {
        var name = parse.GetRequiredValue(Name);
        if (parse.GetValue(IsGroup))
        {
            return DeadLetters.OfGroup(name);
        }

        try
        {
            return await cluster.FindLetterSourceAsync(name, cancellationToken);
        }
        catch (ClusterLogException error) when (error.Code == ErrorCode.AccessDenied)
        {
            // It cannot be told what the name is. The command's own request says which right it needs.
            return name;
        }
    }
}
