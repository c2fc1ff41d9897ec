using ClusterLog.Aws.Wire;
using ClusterLog.Protocol.Patterns;

namespace ClusterLog.Aws.Sqs;

/// <summary>Which queues may dead-letter into a queue, or which SNS topics may deliver to it. An empty policy allows all.</summary>
internal sealed class SourcePolicy(string json, IEnumerable<string> patterns)
{
    private readonly List<GlobPattern> _patterns = [.. patterns.Select(static pattern => new GlobPattern(pattern))];

    public string Json => json;

    public static SourcePolicy ForRedrive(string json)
    {
        if (json.Length == 0)
        {
            return new(json, ["*"]);
        }

        var policy = Parameters.FromJson("RedriveAllowPolicy", json).Only("redrivePermission", "sourceQueueArns");
        var sources = policy["sourceQueueArns"].Items().ConvertAll(Arn.QueueName);
        return (policy["redrivePermission"].Text, sources.Count) switch
        {
            ("allowAll", 0) => new(json, ["*"]),
            ("denyAll", 0) or ("byQueue", > 0 and <= 10) => new(json, sources),
            _ => throw AwsException.Invalid("RedriveAllowPolicy", json, "Must be allowAll, denyAll, or byQueue with 1 to 10 sourceQueueArns."),
        };
    }

    /// <summary>Reads the IAM policy that SDKs write when they subscribe a queue to a topic. No other kind can be enforced.</summary>
    public static SourcePolicy ForTopics(string json) =>
        new(json, json.Length == 0 ? ["*"] : Parameters.FromJson("Policy", json).Only("Version", "Id", "Statement")["Statement"].OneOrMany().SelectMany(Topics));

    public bool Allows(string source) => _patterns.Exists(pattern => pattern.Matches(source));

    private static List<string> Topics(Parameters statement)
    {
        var principal = statement.Only("Sid", "Effect", "Principal", "Action", "Resource", "Condition")["Principal"];
        var who = principal.IsText ? principal.Text : principal.Members() is [var kind] && kind.OneOrMany() is [var one] ? one.Text : null;
        var allowsSend = statement["Effect"].Text == "Allow" && statement["Action"].OneOrMany() is [var action] && action.Text?.ToUpperInvariant() is "SQS:SENDMESSAGE" or "SQS:*";
        return (allowsSend, who, statement["Condition"].Members()) switch
        {
            (true, "sns.amazonaws.com", []) => ["*"],
            (true, "sns.amazonaws.com" or "*", [{ Name: "ArnEquals" or "ArnLike" or "StringEquals" or "StringLike" } test])
                when test.Members() is [var arns] && arns.Name.Equals("aws:SourceArn", StringComparison.OrdinalIgnoreCase) =>
                arns.OneOrMany().ConvertAll(static arn => Arn.Resource(arn.Text, "sns") is { } topic && !topic.Contains('?') ? topic : throw Unsupported()),
            _ => throw Unsupported(),
        };
    }

    private static AwsException Unsupported() =>
        AwsException.Unsupported("A Policy can only allow sqs:SendMessage to SNS topics, by aws:SourceArn. Grant rights to users with ClusterLog ACLs.");
}
