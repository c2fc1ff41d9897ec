using System.Collections.Immutable;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using ClusterLog.Protocol.Catalog;
using ClusterLog.Protocol.Security;
using ClusterLog.Protocol.Text;

namespace ClusterLog.Protocol.Routing;

/// <summary>
/// An SNS subscription, which delivers a copy of each matching message from the topic to the endpoint.
/// </summary>
/// <param name="Topic">The name of the SNS topic.</param>
/// <param name="Protocol"><c>sqs</c>, <c>http</c> or <c>https</c>.</param>
/// <param name="Endpoint">
/// The ARN of an SQS queue, or a URL. Together with the topic it identifies the subscription.
/// </param>
public sealed record SnsSubscriptionDefinition(string Topic, string Protocol, string Endpoint) : RouteDefinition
{
    internal const string Kind = "sns.subscription";

    /// <summary>
    /// The kind of entry that ties the queue of an HTTP subscription to its topic after a restore that lacked the URL.
    /// It has the subscription's resource and name, and the queue owns it.
    /// </summary>
    internal const string DetachedKind = "sns.detached";
    internal const string Pending = "PendingConfirmation";

    /// <summary>The attribute with the hash of the confirmation token.</summary>
    internal const string TokenHash = "TokenHash";
    internal const int PerTopicMax = 1000;

    /// <summary>
    /// The SNS subscription attributes: <c>RawMessageDelivery</c>, <c>FilterPolicy</c>, <c>FilterPolicyScope</c>,
    /// <c>RedrivePolicy</c>, and for HTTP endpoints <c>DeliveryPolicy</c>.
    /// </summary>
    public IReadOnlyDictionary<string, string> Attributes { get; init; } = ImmutableDictionary<string, string>.Empty;

    /// <summary>The subscription id, which is the last part of the subscription's ARN.</summary>
    public string Id => (StoredKey ?? Key).Name;

    /// <summary>The name of the subscribed queue; null for an HTTP endpoint.</summary>
    public string? Queue => QueueIn(Endpoint);

    /// <summary>
    /// The name of the dead-letter queue in the <c>RedrivePolicy</c> attribute; null if that policy is missing or
    /// invalid.
    /// </summary>
    public string? DeadLetterQueue =>
        JsonText.Parse(Get("RedrivePolicy")) is { ValueKind: JsonValueKind.Object } policy
        && policy.GetPropertyCount() == 1
        && policy.TryGetProperty("deadLetterTargetArn", out var arn)
            ? QueueIn(arn.ToString())
            : null;

    /// <summary>
    /// Whether the subscription is waiting for confirmation by its HTTP endpoint. No notifications are delivered until
    /// it is confirmed.
    /// </summary>
    public bool IsPending => Get(Pending) == "true";

    /// <summary>
    /// The topic that stores its copies: the queue's, or the one from which brokers push to the endpoint.
    /// </summary>
    internal string Destination => Queue is { } queue ? QueueNames.Of(queue) : HttpQueueOf(Topic, Id);

    internal bool FiltersBody => Get("FilterPolicyScope") == "MessageBody";

    // The id follows from the target, so concurrent and repeated requests make one subscription.
    internal override CatalogKey Key
    {
        get
        {
            var hash = SHA256.HashData(Encoding.UTF8.GetBytes($"{Topic} {Queue ?? Endpoint}"));
            return KeyOf(Topic, new Guid(hash.AsSpan(0, 16), bigEndian: true).ToString());
        }
    }

    /// <summary>Creates a definition that subscribes the named SQS queue to an SNS topic.</summary>
    public static SnsSubscriptionDefinition ToQueue(string topic, string queue) =>
        new(topic, "sqs", $"arn:aws:sqs:us-east-1:000000000000:{queue}");

    internal static CatalogKey KeyOf(string topic, string id) =>
        SnsTopicDefinition.KeyOf(topic) with { Kind = Kind, Name = id };

    internal static IEnumerable<CatalogEntry> From(CatalogSnapshot catalog, string topicResource) =>
        catalog.List(Kind, AclResourceType.Topic, topicResource);

    internal static string HttpQueueOf(string topic, string id) => QueueNames.Of($"sns.{topic}.{id}");

    /// <summary>The restored queues of a topic whose HTTP endpoints have not been subscribed again.</summary>
    internal static IEnumerable<string> DetachedQueuesOf(CatalogSnapshot catalog, string topic) =>
        from entry in catalog.List(DetachedKind, AclResourceType.Topic, SnsTopicDefinition.ResourceOf(topic))
        where entry.OwnerSubscription == HttpQueueOf(topic, entry.Key.Name)
            && catalog.Find(entry.Key with { Kind = Kind }) is null
        select entry.OwnerSubscription;

    internal static SnsSubscriptionDefinition Decode(CatalogEntry entry)
    {
        var value = SnsValue.Decode(entry);
        return Of(value.Name, value.Attributes);
    }

    /// <summary>From the stored attributes, which include the protocol and the endpoint.</summary>
    internal static SnsSubscriptionDefinition Of(string topic, IReadOnlyDictionary<string, string> stored) =>
        new(topic, stored.GetValueOrDefault(nameof(Protocol), ""), stored.GetValueOrDefault(nameof(Endpoint), ""))
        {
            Attributes = stored
                .Where(static one => one.Key is not (nameof(Protocol) or nameof(Endpoint) or TokenHash))
                .ToDictionary(),
        };

    /// <summary>Null without a filter policy.</summary>
    /// <exception cref="FormatException">The filter policy or the redrive policy is invalid.</exception>
    internal FilterPolicy? CompilePolicies()
    {
        Require(
            Get("RedrivePolicy") is "" or "{}" || DeadLetterQueue is not null,
            "RedrivePolicy: It must have only deadLetterTargetArn, with the ARN of a queue");
        return Get("FilterPolicy") is [_, ..] filter ? FilterPolicy.Parse(filter, FiltersBody) : null;
    }

    internal override CatalogEntry ToEntry()
    {
        var stored = new Dictionary<string, string>(Attributes)
        {
            [nameof(Protocol)] = Protocol,
            [nameof(Endpoint)] = Endpoint,
        };
        stored.TryAdd("RawMessageDelivery", "false");
        stored.TryAdd("FilterPolicyScope", "MessageAttributes");
        stored.TryAdd(Pending, "false");
        return new(Key, new SnsValue(Topic, stored, ImmutableDictionary<string, string>.Empty).Encode());
    }

    internal override void Validate()
    {
        ValidateEndpoint();
        CompilePolicies();
        Require(
            DeadLetterQueue is not { } letters || SnsValue.IsFifo(letters) == SnsValue.IsFifo(Topic),
            "a dead-letter queue must be a FIFO queue exactly if the topic is a FIFO topic");

        // Otherwise it could take the place of a subscription that someone else is going to make.
        Require(!Guid.TryParse(Id, out _) || Id == Key.Name, "its name is the id of another subscription");
        Require(SnsValue.IsName(Id, 64), "its id must have 1 to 64 letters, digits, '_' or '-'");
        Require(
            SnsValue.IsXmlText(Attributes.Append(new(Protocol, Endpoint))),
            "attributes must not have control characters");
        foreach (var attribute in Attributes)
        {
            // Earlier versions stored any delivery policy, and such a subscription can still be changed.
            var isValid = attribute is { Key: Pending, Value: "true" or "false" } or { Key: "DeliveryPolicy" }
                || AwsAttributes.IsValid(AwsAttributes.OfSubscriptions, attribute.Key, attribute.Value, isFifo: false);
            Require(
                isValid,
                $"the attribute {PrintableText.Shorten(attribute.Key)} is not supported, or not with this value or "
                + "protocol");
        }
    }

    private static string? QueueIn(string arn) =>
        arn.Split(':', 6) is ["arn", _, "sqs", _, _, [_, ..] name] ? name : null;

    private string Get(string attribute) => Attributes.GetValueOrDefault(attribute, "");

    private void ValidateEndpoint()
    {
        if (Protocol == "sqs")
        {
            Require(
                Queue is not null && SnsValue.IsName(AwsName.WithoutDots(Queue), 80),
                "the endpoint must be the ARN of an SQS queue");
            Require(SnsValue.IsFifo(Topic) || !SnsValue.IsFifo(Queue!), "a FIFO queue needs a FIFO topic");
            return;
        }

        Require(
            Protocol is "http" or "https" && !SnsValue.IsFifo(Topic),
            $"this topic does not support the protocol '{PrintableText.Shorten(Protocol)}'");
        Require(
            Uri.TryCreate(Endpoint, UriKind.Absolute, out var url) && url.Scheme == Protocol,
            $"the endpoint must be an {Protocol} URL");
    }
}
