using System.Text.Json.Nodes;

namespace ClusterLog.Client;

/// <summary>A message for an SNS topic.</summary>
/// <param name="Topic">The name, without the rest of its ARN.</param>
/// <param name="Body">The text, which must not be empty.</param>
public sealed record SnsMessage(string Topic, string Body)
{
    /// <summary>What filter policies match: strings, numbers and arrays.</summary>
    public JsonObject Attributes { get; init; } = [];

    /// <summary>Any of Subject, MessageStructure, MessageGroupId and MessageDeduplicationId.</summary>
    public IDictionary<string, string> Properties { get; init; } = new Dictionary<string, string>();
}
