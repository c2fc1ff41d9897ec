using ClusterLog.Aws.Wire;

namespace ClusterLog.Aws.Sqs;

/// <summary>
/// The queue policies that version 0.2.0 can read: those that SDKs write when they subscribe a queue to a topic. Such
/// a broker reports a queue with any other policy as missing.
/// </summary>
internal static class LegacyPolicy
{
    public static bool IsReadable(string json)
    {
        try
        {
            return json.Length == 0
                || Parameters.FromJson("Policy", json)["Statement"].OneOrMany().TrueForAll(AllowsTopics);
        }
        catch (AwsException)
        {
            // That version fails in the same way.
            return false;
        }
    }

    private static bool AllowsTopics(Parameters statement)
    {
        var principal = statement.Only("Sid", "Effect", "Principal", "Action", "Resource", "Condition")["Principal"];
        var who = principal.IsText ? principal.Text
            : principal.Members() is [var kind] && kind.OneOrMany() is [var one] ? one.Text
            : null;
        var allowsSend = statement["Effect"].Text == "Allow"
            && statement["Action"].OneOrMany() is [var action]
            && action.Text?.ToUpperInvariant() is "SQS:SENDMESSAGE" or "SQS:*";
        return allowsSend && (who, statement["Condition"].Members()) switch
        {
            ("sns.amazonaws.com", []) => true,
            ("sns.amazonaws.com" or "*", [{ Name: "ArnEquals" or "ArnLike" or "StringEquals" or "StringLike" } test]) =>
                test.Members() is [var arns]
                && arns.Name.Equals("aws:SourceArn", StringComparison.OrdinalIgnoreCase)
                && arns.OneOrMany().TrueForAll(static arn => Arn.Resource(arn.Text, "sns")?.Contains('?') == false),
            _ => false,
        };
    }
}
