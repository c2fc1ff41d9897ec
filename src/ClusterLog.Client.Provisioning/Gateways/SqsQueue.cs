using System.Globalization;
using System.Text.Json;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Catalog;
using ClusterLog.Protocol.Naming;
using ClusterLog.Protocol.Routing;
using ClusterLog.Protocol.Security;
using ClusterLog.Protocol.Text;

namespace ClusterLog.Client.Provisioning.Gateways;

/// <summary>A queue as the SQS gateway stores it. Its entry has the same shape as an SNS topic's.</summary>
internal sealed record SqsQueue(
    string Name, IReadOnlyDictionary<string, string> Attributes, IReadOnlyDictionary<string, string> Tags)
{
    public const string Created = "CreatedTimestamp";
    public const string Modified = "LastModifiedTimestamp";

    private const string Redrive = "RedrivePolicy";
    private const int TagsMax = 50;

    /// <summary>The stored name of the dead-letter queue in its redrive policy, or null.</summary>
    public string? DeadLetterQueue => ParseRedrive(Get(Redrive))?.Queue is { } name ? QueueNames.Of(name) : null;

    /// <summary>The subscription settings of a new queue.</summary>
    public Dictionary<string, string> Settings => new(SettingsOf(static _ => true))
    {
        [SubscriptionSetting.Order] = SnsValue.IsFifo(Name) ? "key" : "none",
        [SubscriptionSetting.Backoff] = "0",
        [SubscriptionSetting.CrashIsolation] = "false",
    };

    public SqsQueue WithoutRedrive() =>
        this with { Attributes = Attributes.Where(static one => one.Key != Redrive).ToDictionary() };

    public static CatalogKey KeyOf(string stored) => new(QueueNameEntry.SqsKind, AclResourceType.Subscription, stored);

    /// <summary>Checks what <see cref="AwsAttributes"/> cannot check by looking at one attribute.</summary>
    /// <exception cref="FormatException">The queue is invalid.</exception>
    public static SqsQueue Declare(string name, Dictionary<string, string> attributes, Dictionary<string, string> tags)
    {
        if (attributes.GetValueOrDefault(Redrive) is { } json)
        {
            attributes[Redrive] = json is "" or "{}" ? string.Empty : NormalizeRedrive(name, json);
        }

        var queue = new SqsQueue(name, attributes, tags);
        var problem = queue switch
        {
            _ when !SnsValue.IsXmlText(attributes.Concat(tags)) =>
                "attributes and tags must not have control characters",
            _ when tags.Count > TagsMax => $"a queue has at most {TagsMax} tags",
            _ when queue.Get("FifoThroughputLimit") == "perMessageGroupId"
                && queue.Get("DeduplicationScope") != "messageGroup" =>
                "FifoThroughputLimit perMessageGroupId needs DeduplicationScope messageGroup",
            _ when queue.Get("RedriveAllowPolicy") is not ("" or "{}") and var policy
                && Property(policy, "redrivePermission") is not ("allowAll" or "denyAll" or "byQueue") =>
                "RedriveAllowPolicy needs a redrivePermission of allowAll, denyAll or byQueue",
            _ => null,
        };
        return problem is null ? queue : throw new FormatException(problem);
    }

    /// <summary>Null if the queue was not created through SQS, or its entry is malformed.</summary>
    public static SqsQueue? Find(CatalogSnapshot catalog, string stored)
    {
        try
        {
            return catalog.Find(KeyOf(stored)) is { } entry
                && JsonSerializer.Deserialize(entry.Value.Span, RouteJson.Default.SnsValue) is
                { Name: not null, Attributes: not null, Tags: not null } value
                    ? new(value.Name, value.Attributes, value.Tags)
                    : null;
        }
        catch (JsonException)
        {
            return null;
        }
    }

    /// <summary>The subscription settings that follow from some attributes.</summary>
    public Dictionary<string, string> SettingsOf(Func<string, bool> isIncluded)
    {
        var redrive = ParseRedrive(Get(Redrive));
        (string Attribute, string Setting, string Value)[] all =
        [
            ("VisibilityTimeout", SubscriptionSetting.Lease, Get("VisibilityTimeout") + "s"),
            ("MessageRetentionPeriod", SubscriptionSetting.Ttl, Get("MessageRetentionPeriod") + "s"),
            (Redrive, SubscriptionSetting.FailuresMax, $"{redrive?.ReceivesMax ?? 0}"),
            (Redrive, SubscriptionSetting.DeadLetterTopic, DeadLetterQueue ?? "none"),
        ];
        return all.Where(one => isIncluded(one.Attribute))
            .ToDictionary(static one => one.Setting, static one => one.Value);
    }

    /// <param name="timestamp">Gets the time: <see cref="Created"/> or <see cref="Modified"/>.</param>
    public CatalogEntry ToEntry(string stored, string timestamp, DateTimeOffset now)
    {
        var attributes = new Dictionary<string, string>(Attributes) { [timestamp] = $"{now.ToUnixTimeSeconds()}" };
        return new(KeyOf(stored), new SnsValue(Name, attributes, Tags).Encode()) { OwnerSubscription = stored };
    }

    /// <summary>The gateway compares the stored text when a client creates the queue again.</summary>
    private static string NormalizeRedrive(string source, string json)
    {
        var (arn, queue, count) = ParseRedrive(json) ?? throw new FormatException(
            "RedrivePolicy needs the ARN of a queue as deadLetterTargetArn, and a maxReceiveCount from 1 to 1000");
        return queue == source || SnsValue.IsFifo(queue) != SnsValue.IsFifo(source)
            ? throw new FormatException("the dead-letter queue must be another queue of the same type, FIFO or not")
            : $$"""{"deadLetterTargetArn": "{{JsonEncodedText.Encode(arn)}}", "maxReceiveCount": {{count}}}""";
    }

    private static (string Arn, string Queue, int ReceivesMax)? ParseRedrive(string json)
    {
        var (arn, count) = (Property(json, "deadLetterTargetArn"), Property(json, "maxReceiveCount"));
        return arn?.Split(':', 6) is ["arn", _, "sqs", _, _, [_, ..] queue]
            && JsonText.Parse(json) is { } policy && policy.GetPropertyCount() == (count is null ? 1 : 2)
            && int.TryParse(count ?? "10", NumberStyles.None, CultureInfo.InvariantCulture, out var receives)
            && receives is >= 1 and <= 1000
                ? (arn, queue, receives)
                : null;
    }

    private static string? Property(string json, string name) =>
        JsonText.Parse(json) is { ValueKind: JsonValueKind.Object } policy && policy.TryGetProperty(name, out var value)
            ? value.ToString()
            : null;

    private string Get(string attribute) =>
        Attributes.GetValueOrDefault(attribute) ?? AwsAttributes.OfQueues[attribute].Default;
}
