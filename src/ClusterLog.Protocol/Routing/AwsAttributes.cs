using System.Globalization;
using static ClusterLog.Protocol.Routing.AwsHandling;
using Table = System.Collections.Generic.IReadOnlyDictionary<string, ClusterLog.Protocol.Routing.AwsAttribute>;

namespace ClusterLog.Protocol.Routing;

/// <summary>
/// Every attribute that a client can set in SQS and SNS, with its range, its default and what the cluster does with
/// it. The gateway and the broker's validation of routes both read it.
/// </summary>
internal static class AwsAttributes
{
    public const int MessageBytesMax = 1 << 20;
    public const int VisibilitySecondsMax = 43_200;
    public const int DelaySecondsMax = 900;
    public const int WaitSecondsMax = 20;

    public static Table OfQueues { get; } = new Dictionary<string, AwsAttribute>
    {
        ["DelaySeconds"] = new(Honored, Between(0, DelaySecondsMax), "0"),
        ["MaximumMessageSize"] = new(Honored, Between(1024, MessageBytesMax), "1048576"),
        ["MessageRetentionPeriod"] = new(Honored, Between(60, 1_209_600), "345600"),
        ["ReceiveMessageWaitTimeSeconds"] = new(Honored, Between(0, WaitSecondsMax), "0"),
        ["VisibilityTimeout"] = new(Honored, Between(0, VisibilitySecondsMax), "30"),

        // The gateway validates these two, because they name other queues.
        ["RedrivePolicy"] = new(Honored, AnyText),
        ["RedriveAllowPolicy"] = new(Honored, AnyText),
        ["Policy"] = new(Honored, CheckedBy(AwsAccessPolicy.ParseForQueue)),
        ["SqsManagedSseEnabled"] = new(StoredIfEncrypted, Flag, "false"),
        ["KmsMasterKeyId"] = new(StoredIfEncrypted, AnyText),
        ["KmsDataKeyReusePeriodSeconds"] = new(Stored, EmptyOr(Between(60, 86_400))),
        ["FifoQueue"] = Fifo(Honored, OneOf("true"), "true"),
        ["ContentBasedDeduplication"] = Fifo(Honored, Flag, "false"),
        ["DeduplicationScope"] = Fifo(Honored, OneOf("queue", "messageGroup"), "queue"),
        ["FifoThroughputLimit"] = Fifo(Stored, OneOf("perQueue", "perMessageGroupId"), "perQueue"),
    };

    public static Table OfTopics { get; } = new Dictionary<string, AwsAttribute>(FeedbackAttributes())
    {
        ["DisplayName"] = new(Stored, static text => text.Length <= 100 ? text : null),
        ["FifoTopic"] = Fifo(Honored, OneOf("true"), "true"),
        ["ContentBasedDeduplication"] = Fifo(Honored, Flag, "false"),
        ["FifoThroughputScope"] = Fifo(Honored, OneOf("Topic", "MessageGroup"), "Topic"),
        ["MaximumMessageSize"] = Added(Honored, EmptyOr(Between(1024, MessageBytesMax)), "262144"),
        ["SignatureVersion"] = Added(Honored, EmptyOr(OneOf("1", "2")), "1"),
        ["Policy"] = Added(Honored, CheckedBy(AwsAccessPolicy.Parse)),
        ["DeliveryPolicy"] = Added(Honored, CheckedBy(static json => SnsDeliveryPolicy.Of(json, ""))),
        ["TracingConfig"] = Added(Stored, EmptyOr(OneOf("PassThrough", "Active")), "PassThrough"),
        ["KmsMasterKeyId"] = Added(StoredIfEncrypted, AnyText),
        ["ArchivePolicy"] = Added(Refused, Off("ArchivePolicy", "Subscribe a queue to keep the messages.")),
        ["DataProtectionPolicy"] = Added(Refused, Off("DataProtectionPolicy", "Messages are not inspected.")),
    };

    public static Table OfSubscriptions { get; } = new Dictionary<string, AwsAttribute>
    {
        ["RawMessageDelivery"] = new(Honored, Flag, "false"),
        ["FilterPolicyScope"] = new(Honored, FilterScope, "MessageAttributes"),

        // The subscription validates these two as a whole.
        ["FilterPolicy"] = new(Honored, AnyText),
        ["RedrivePolicy"] = new(Honored, AnyText),
        ["DeliveryPolicy"] = new(Honored, CheckedBy(static json => SnsDeliveryPolicy.Of("", json))),
        ["SubscriptionRoleArn"] = Added(Stored, AnyText),
        ["ReplayPolicy"] = Added(Refused, Off("ReplayPolicy", "Topics have no archive to replay.")),
    };

    /// <summary>Whether the table has the attribute, and the value is in its stored form.</summary>
    /// <exception cref="FormatException">A policy is invalid or refused.</exception>
    public static bool IsValid(Table table, string name, string value, bool isFifo) =>
        table.TryGetValue(name, out var attribute)
        && (attribute.IsFifoOnly && !isFifo
            ? name == "ContentBasedDeduplication" && value is "" or "false"
            : attribute.Normalize(value) == value);

    /// <summary>The first attribute of an SNS route that older brokers reject; null if there is none.</summary>
    public static string? FindAdded(RouteDefinition route) => route switch
    {
        SnsTopicDefinition topic => topic.Attributes.Keys.FirstOrDefault(static name => IsAdded(OfTopics, name)),
        SnsSubscriptionDefinition { Queue: var queue } subscription => subscription.Attributes.Keys.FirstOrDefault(
            name => IsAdded(OfSubscriptions, name) || (name == "DeliveryPolicy" && queue is not null)),
        _ => null,
    };

    private static bool IsAdded(Table table, string name) => table.GetValueOrDefault(name)?.NeedsCompatibility == true;

    // They switch on delivery logs in CloudWatch.
    private static IEnumerable<KeyValuePair<string, AwsAttribute>> FeedbackAttributes()
    {
        foreach (var protocol in new[] { "HTTP", "SQS", "Lambda", "Firehose", "Application" })
        {
            yield return new(protocol + "SuccessFeedbackRoleArn", Added(Stored, AnyText));
            yield return new(protocol + "FailureFeedbackRoleArn", Added(Stored, AnyText));
            yield return new(protocol + "SuccessFeedbackSampleRate", Added(Stored, EmptyOr(Between(0, 100))));
        }
    }

    private static AwsAttribute Fifo(AwsHandling handling, Func<string, string?> normalize, string initial) =>
        new(handling, normalize, initial) { IsFifoOnly = true };

    private static AwsAttribute Added(AwsHandling handling, Func<string, string?> normalize, string initial = "") =>
        new(handling, normalize, initial) { NeedsCompatibility = true };

    private static string AnyText(string text) => text;

    private static string? Flag(string text) =>
        text.Length == 0 ? "false" : !bool.TryParse(text, out var flag) ? null : flag ? "true" : "false";

    private static string? FilterScope(string text) =>
        text.Length == 0 ? "MessageAttributes" : OneOf("MessageAttributes", "MessageBody")(text);

    private static Func<string, string?> Between(int min, int max) => text =>
        int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var number)
        && number >= min && number <= max
            ? number.ToString(CultureInfo.InvariantCulture)
            : null;

    private static Func<string, string?> OneOf(params string[] values) =>
        text => Array.Find(values, value => value.Equals(text, StringComparison.OrdinalIgnoreCase));

    // Terraform removes an attribute by setting it to the empty string.
    private static Func<string, string?> EmptyOr(Func<string, string?> normalize) =>
        text => text.Length == 0 ? text : normalize(text);

    // A policy is stored as it came, because Terraform compares what it reads with what it wrote.
    private static Func<string, string?> CheckedBy(Func<string, object> parse) => json =>
    {
        parse(json);
        return json;
    };

    private static Func<string, string?> Off(string name, string reason) => json =>
        json is "" or "{}" ? "" : throw new AwsRefusalException($"{name} is not supported. {reason}");
}
