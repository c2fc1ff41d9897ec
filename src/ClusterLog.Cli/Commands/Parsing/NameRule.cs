using System.CommandLine.Parsing;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Text;

namespace ClusterLog.Cli.Commands;

/// <summary>What topics, groups and subscriptions may be called; brokers would refuse other names, too.</summary>
internal static class NameRule
{
    /// <summary>Checks the name that an argument or an option gives.</summary>
    /// <param name="kind">Of what it is the name: "topic".</param>
    public static Action<SymbolResult> For(string kind) => result =>
    {
        if (result.Tokens.Count == 1 && !TopicName.IsValid(result.Tokens[0].Value))
        {
            result.AddError(Describe(kind, result.Tokens[0].Value));
        }
    };

    /// <summary>The error for a name that breaks the rule.</summary>
    public static string Describe(string kind, string name) =>
        $"A {kind}'s name is 1 to {ProtocolLimits.TopicNameLengthMax} letters, digits, '.', '_' or '-', "
        + $"and not '.' or '..'; found '{PrintableText.Shorten(name)}'.";
}
