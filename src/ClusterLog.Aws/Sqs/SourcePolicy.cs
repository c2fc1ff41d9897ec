using ClusterLog.Aws.Wire;
using ClusterLog.Protocol.Patterns;

namespace ClusterLog.Aws.Sqs;

/// <summary>Which queues may dead-letter into a queue. An empty policy allows all.</summary>
internal sealed class SourcePolicy(IEnumerable<string> patterns)
{
    private readonly List<GlobPattern> _patterns = [.. patterns.Select(static pattern => new GlobPattern(pattern))];

    public static SourcePolicy ForRedrive(string json)
    {
        if (json.Length == 0)
        {
            return new(["*"]);
        }

        var policy = Parameters.FromJson("RedriveAllowPolicy", json).Only("redrivePermission", "sourceQueueArns");
        var sources = policy["sourceQueueArns"].Items().ConvertAll(Arn.QueueName);
        return (policy["redrivePermission"].Text, sources.Count) switch
        {
            ("allowAll", 0) => new(["*"]),
            ("denyAll", 0) or ("byQueue", > 0 and <= 10) => new(sources),
            _ => throw AwsException.Invalid("RedriveAllowPolicy", json, "Must be allowAll, denyAll, or byQueue with 1 to 10 sourceQueueArns."),
        };
    }

    public bool Allows(string source) => _patterns.Exists(pattern => pattern.Matches(source));
}
