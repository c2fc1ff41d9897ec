using System.Globalization;
using ClusterLog.Aws.Wire;

namespace ClusterLog.Aws.Sqs;

/// <summary>The attributes that a client can set on a queue: their defaults, validation and normal form.</summary>
internal static class QueueAttributes
{
    public const int MessageBytesMax = 1 << 20;
    public const int VisibilitySecondsMax = 43_200;
    public const int DelaySecondsMax = 900;
    public const int WaitSecondsMax = 20;

    private static readonly Dictionary<string, Rule> Rules = new()
    {
        ["DelaySeconds"] = new("0", Between(0, DelaySecondsMax)),
        ["MaximumMessageSize"] = new("1048576", Between(1024, MessageBytesMax)),
        ["MessageRetentionPeriod"] = new("345600", Between(60, 1_209_600)),
        ["ReceiveMessageWaitTimeSeconds"] = new("0", Between(0, WaitSecondsMax)),
        ["VisibilityTimeout"] = new("30", Between(0, VisibilitySecondsMax)),
        ["RedrivePolicy"] = new("", static text => RedrivePolicy.Parse(text)?.ToJson() ?? ""),
        ["RedriveAllowPolicy"] = new("", static text => SourcePolicy.ForRedrive(text).Json),
        ["Policy"] = new("", static text => SourcePolicy.ForTopics(text).Json),
        ["SqsManagedSseEnabled"] = new("false", Unencrypted("false")),
        ["KmsMasterKeyId"] = new("", Unencrypted("")),
        ["KmsDataKeyReusePeriodSeconds"] = new("", Unencrypted("")),
        ["FifoQueue"] = new("true", OneOf("true"), IsFifoOnly: true),
        ["ContentBasedDeduplication"] = new("false", OneOf("true", "false"), IsFifoOnly: true),
        ["DeduplicationScope"] = new("queue", OneOf("queue", "messageGroup"), IsFifoOnly: true),
        ["FifoThroughputLimit"] = new("perQueue", OneOf("perQueue", "perMessageGroupId"), IsFifoOnly: true),
    };

    public static IEnumerable<string> Names => Rules.Keys;

    /// <summary>Empty for an attribute that is not reported.</summary>
    public static string Default(string name, bool isFifo) => Rules[name].IsFifoOnly && !isFifo ? "" : Rules[name].Default;

    public static AwsException Unknown(string name) => new("InvalidAttributeName", $"Unknown Attribute {name}.");

    public static Dictionary<string, string> Read(Parameters attributes, bool isFifo)
    {
        Dictionary<string, string> result = [];
        foreach (var attribute in attributes.Members())
        {
            var name = attribute.Name.Trim();
            if (Rules.TryGetValue(name, out var rule) && (isFifo || !rule.IsFifoOnly))
            {
                result[name] = rule.Normalize(attribute.Text ?? "") ?? throw new AwsException("InvalidAttributeValue", $"Invalid value for the parameter {name}.");
            }
            else if (name is not ("FifoQueue" or "ContentBasedDeduplication") || attribute.Flag())
            {
                throw Unknown(name);
            }
        }

        return result;
    }

    private static Func<string, string?> Between(int min, int max) => text =>
        int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var number) && number >= min && number <= max ? $"{number}" : null;

    private static Func<string, string?> OneOf(params string[] values) => text => Array.Find(values, value => value.Equals(text, StringComparison.OrdinalIgnoreCase));

    private static Func<string, string?> Unencrypted(string off) => text =>
        OneOf(off)(text) ?? throw AwsException.Unsupported("Encryption cannot be set per queue. Configure encryption at rest on the brokers.");

    private sealed record Rule(string Default, Func<string, string?> Normalize, bool IsFifoOnly = false);
}
