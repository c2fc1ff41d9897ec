using System.IO.Enumeration;

namespace ClusterLog.Protocol.Routing;

/// <summary>
/// The topics that one Allow statement lets deliver to a queue. As in IAM, all its conditions must hold. A cluster has
/// one namespace, so regions, accounts and organizations do not count.
/// </summary>
internal sealed class SnsGrant
{
    private const string Service = "sns.amazonaws.com";
    private const string AnyTopic = "*";

    private readonly List<SourceTest> _tests = [];
    private bool _excludesSns;

    private SnsGrant()
    {
    }

    /// <summary>A condition that cannot be evaluated, if any. The statement then allows no topic.</summary>
    public string? UnknownCondition { get; private set; }

    /// <summary>Null if the statement is about other actions or senders.</summary>
    public static SnsGrant? Of(PolicyJson statement)
    {
        var coversSending = statement["NotAction"].IsPresent
            ? !statement["NotAction"].Texts.Exists(CoversSending)
            : statement["Action"].Texts.Exists(CoversSending);
        if (!coversSending)
        {
            return null;
        }

        var grant = new SnsGrant();
        foreach (var test in statement["Condition"].Members)
        {
            foreach (var key in test.Members)
            {
                if (!grant.TryAdd(test.Name, key))
                {
                    grant.UnknownCondition ??= $"{test.Name} on {key.Name}";
                }
            }
        }

        var sources = grant._tests.FindAll(static test => !test.IsNegated);
        var isForSns = sources.Count > 0 ? sources.TrueForAll(static test => test.Topics.Count > 0)
            : statement["NotPrincipal"].IsPresent ? !NamesSns(statement["NotPrincipal"])
            : NamesSns(statement["Principal"]);
        if (grant._excludesSns)
        {
            grant.UnknownCondition = null;
        }

        return isForSns ? grant : null;
    }

    public bool Allows(string topic)
    {
        foreach (var test in _tests)
        {
            if (test.Matches(topic) == test.IsNegated)
            {
                return false;
            }
        }

        return !_excludesSns && UnknownCondition is null;
    }

    private static bool CoversSending(string action) =>
        new Patterns.GlobPattern(action.ToUpperInvariant()).Matches("SQS:SENDMESSAGE");

    private static bool NamesSns(PolicyJson principal) =>
        (principal.IsObject ? principal.Members.SelectMany(static kind => kind.Texts) : principal.Texts)
        .Any(static name => name is "*" or Service);

    /// <summary>Null unless the ARN is of SNS.</summary>
    private static string? TopicIn(string arn) => arn.Split(':', 6) switch
    {
        ["arn", _, "sns" or "*", _, _, var name] => name,
        ["*"] or ["arn", "*"] or ["arn", _, "*"] or ["arn", _, "sns", .., "*"] => AnyTopic,
        _ => null,
    };

    private static bool IsOfOtherService(string arn) =>
        arn.Split(':') is ["arn", _, not "sns" and var service, ..] && service.AsSpan().IndexOfAny('*', '?') < 0;

    /// <summary>Returns false for a condition that cannot be evaluated.</summary>
    private bool TryAdd(string test, PolicyJson key)
    {
        // For a key with one value, the set prefixes and IfExists change nothing.
        var name = test[(test.IndexOf(':') + 1)..].Replace("IfExists", "", StringComparison.Ordinal);
        var isNegated = name.Contains("Not", StringComparison.Ordinal);
        var comparesText = name.Replace("Not", "", StringComparison.Ordinal)
            is "ArnEquals" or "ArnLike" or "StringEquals" or "StringLike" or "StringEqualsIgnoreCase";
        switch (key.Name.ToUpperInvariant())
        {
            case "AWS:SOURCEARN" when comparesText:
                var (arns, ignoresCase) = (key.Texts, name.EndsWith("IgnoreCase", StringComparison.Ordinal));
                if (arns.Exists(static arn => TopicIn(arn) is null && !IsOfOtherService(arn)))
                {
                    return false;
                }

                _tests.Add(new([.. arns.Select(TopicIn).OfType<string>()], isNegated, ignoresCase));

                // Policy variables are not substituted.
                return !arns.Exists(static arn => TopicIn(arn)?.Contains("${", StringComparison.Ordinal) == true);
            case "AWS:SOURCEACCOUNT" or "AWS:SOURCEOWNER" or "AWS:SOURCEORGID" or "AWS:SOURCEORGPATHS":
                return comparesText && !isNegated;
            case "AWS:SECURETRANSPORT":
                return name == "Bool" && key.Items.Exists(static value => value.IsTrue);
            case "AWS:SOURCEIP" or "AWS:SOURCEVPC" or "AWS:SOURCEVPCE" or "AWS:PRINCIPALORGID" or "AWS:PRINCIPALARN"
                or "AWS:PRINCIPALORGPATHS" or "AWS:PRINCIPALACCOUNT" or "AWS:USERID" or "AWS:USERNAME":
                // These describe users and their networks, so a delivery by SNS matches no value.
                var needsMatch = (comparesText || name == "IpAddress") && !isNegated
                    && (test == name || test == "ForAnyValue:" + name);
                _excludesSns |= needsMatch;
                return needsMatch;
            default:
                return false;
        }
    }

    private sealed record SourceTest(List<string> Topics, bool IsNegated, bool IgnoresCase)
    {
        public bool Matches(string topic)
        {
            foreach (var pattern in Topics)
            {
                if (FileSystemName.MatchesSimpleExpression(pattern, topic, IgnoresCase))
                {
                    return true;
                }
            }

            return false;
        }
    }
}
