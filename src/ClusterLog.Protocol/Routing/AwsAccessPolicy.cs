namespace ClusterLog.Protocol.Routing;

/// <summary>
/// What the cluster enforces of the IAM policy of a queue or topic. An Allow statement gives nobody access, which only
/// ACLs do. A Deny statement must be enforced, so one that cannot be is refused.
/// </summary>
/// <param name="Topics">Patterns for the SNS topics that may deliver to the queue.</param>
/// <param name="RequiresTls">Whether it denies requests without TLS.</param>
internal sealed record AwsAccessPolicy(IReadOnlyList<string> Topics, bool RequiresTls)
{
    private const string AnyTopic = "*";

    /// <exception cref="FormatException">It is malformed, or it is refused.</exception>
    public static AwsAccessPolicy Parse(string json)
    {
        var statements = PolicyJson.Parse("Policy", json).Only("Version", "Id", "Statement")["Statement"].Items;
        List<string> topics = [];
        var requiresTls = false;
        foreach (var statement in statements)
        {
            statement.Only(
                "Sid", "Effect", "Principal", "NotPrincipal", "Action", "NotAction", "Resource", "NotResource",
                "Condition");
            switch (statement["Effect"].Text)
            {
                case "Allow":
                    topics.AddRange(TopicsOf(statement));
                    break;
                case "Deny" when DeniesOnlyPlaintext(statement):
                    requiresTls = true;
                    break;
                case "Deny":
                    throw new AwsRefusalException(
                        "A Deny statement in a Policy is supported only with the one condition aws:SecureTransport. "
                        + "Deny other access with ClusterLog ACLs.");
                default:
                    throw statement["Effect"].Expected("Allow or Deny");
            }
        }

        // Statements about other senders leave SNS as it is without a policy. A policy without any allows nothing.
        var isOpen = json.Length == 0 || (statements.Count > 0 && topics.Count == 0);
        return new(isOpen ? [AnyTopic] : topics, requiresTls);
    }

    private static IEnumerable<string> TopicsOf(PolicyJson statement)
    {
        if (!statement["Action"].Texts.Exists(CoversSending))
        {
            return [];
        }

        var sources = statement["Condition"].Members
            .Where(static test => !test.Name.Contains("Not", StringComparison.Ordinal) && test.Name != "Null")
            .SelectMany(static test => test.Members)
            .Where(static key => key.Name.Equals("aws:SourceArn", StringComparison.OrdinalIgnoreCase))
            .SelectMany(static key => key.Texts)
            .ToList();
        if (sources.Count > 0)
        {
            return sources.Select(TopicIn).OfType<string>();
        }

        var principal = statement["Principal"];
        var names = principal.IsObject ? principal.Members.SelectMany(static kind => kind.Texts) : principal.Texts;
        return names.Any(static name => name is "*" or "sns.amazonaws.com") ? [AnyTopic] : [];
    }

    private static bool CoversSending(string action) =>
        new Patterns.GlobPattern(action.ToUpperInvariant()).Matches("SQS:SENDMESSAGE");

    // A cluster has one namespace, so the region and account do not count. Null for the ARN of another service.
    private static string? TopicIn(string arn) => arn.Split(':', 6) switch
    {
        ["arn", _, "sns" or "*", _, _, var name] => name.Replace('?', '*'),
        ["*"] or ["arn", "*"] or ["arn", _, "*"] or ["arn", _, "sns", .., "*"] => AnyTopic,
        _ => null,
    };

    private static bool DeniesOnlyPlaintext(PolicyJson statement) =>
        statement["Condition"].Members.ToList() is [{ Name: "Bool" or "BoolIfExists" } test]
        && test.Members.ToList() is [var key]
        && key.Name.Equals("aws:SecureTransport", StringComparison.OrdinalIgnoreCase)
        && key.Texts is [var value]
        && value.Equals("false", StringComparison.OrdinalIgnoreCase);
}
