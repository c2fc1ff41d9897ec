using ClusterLog.Protocol.Text;

namespace ClusterLog.Protocol.Routing;

/// <summary>
/// What the cluster enforces of the IAM policy of a queue or topic. An Allow statement gives nobody access, which only
/// ACLs do. A Deny statement must be enforced, so one that cannot be is refused.
/// </summary>
/// <param name="Grants">The statements that let SNS topics deliver to the queue. Null if any topic may.</param>
/// <param name="RequiresTls">Whether it denies requests without TLS.</param>
internal sealed record AwsAccessPolicy(SnsGrant[]? Grants, bool RequiresTls)
{
    /// <exception cref="FormatException">It is malformed, or it is refused.</exception>
    public static AwsAccessPolicy Parse(string json)
    {
        var statements = PolicyJson.Parse("Policy", json).Only("Version", "Id", "Statement")["Statement"].Items;
        List<SnsGrant> grants = [];
        var requiresTls = false;
        foreach (var statement in statements)
        {
            statement.Only(
                "Sid", "Effect", "Principal", "NotPrincipal", "Action", "NotAction", "Resource", "NotResource",
                "Condition");
            switch (statement["Effect"].Text)
            {
                case "Allow":
                    if (SnsGrant.Of(statement) is { } grant)
                    {
                        grants.Add(grant);
                    }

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
        var isOpen = json.Length == 0 || (statements.Count > 0 && grants.Count == 0);
        return new(isOpen ? null : [.. grants], requiresTls);
    }

    /// <summary>Also refuses a condition on SNS deliveries that cannot be evaluated, which would drop them.</summary>
    public static AwsAccessPolicy ParseForQueue(string json)
    {
        var policy = Parse(json);
        return policy.Grants?.Select(static grant => grant.UnknownCondition).OfType<string>().FirstOrDefault()
            is { } condition
            ? throw new AwsRefusalException(
                $"The condition {PrintableText.Shorten(condition)} cannot be evaluated in a Policy statement that lets "
                + "SNS deliver. Select topics by their ARNs in aws:SourceArn.")
            : policy;
    }

    public bool AllowsTopic(string topic)
    {
        foreach (var grant in Grants ?? [])
        {
            if (grant.Allows(topic))
            {
                return true;
            }
        }

        return Grants is null;
    }

    private static bool DeniesOnlyPlaintext(PolicyJson statement) =>
        statement["Condition"].Members.ToList() is [{ Name: "Bool" or "BoolIfExists" } test]
        && test.Members.ToList() is [var key]
        && key.Name.Equals("aws:SecureTransport", StringComparison.OrdinalIgnoreCase)
        && key.Texts is [var value]
        && value.Equals("false", StringComparison.OrdinalIgnoreCase);
}
