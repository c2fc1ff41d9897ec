using ClusterLog.Aws.Filters;
using ClusterLog.Aws.Messages;
using ClusterLog.Aws.Resources;
using ClusterLog.Aws.Wire;
using ClusterLog.Protocol.Catalog;
using ClusterLog.Protocol.Security;

namespace ClusterLog.Aws.Sns;

/// <summary>An SNS subscription. Its definition has the topic's name. Construction validates the policies.</summary>
internal sealed record Subscription(CatalogEntry Entry, Definition Definition)
{
    /// <summary>The attribute with the hash of the confirmation token.</summary>
    public const string TokenHash = "TokenHash";
    public const string Pending = "PendingConfirmation";
    private const string Kind = "sns.subscription";
    private static readonly EntryCache<Subscription> Cache = new(static (entry, definition) =>
        KeyOf(definition.Name, entry.Key.Name) == entry.Key ? new(entry, definition) : throw new FormatException("The entry names another topic."));

    public string TopicName => Definition.Name;

    /// <summary>The resource part of its ARN.</summary>
    public string Name => $"{TopicName}:{Entry.Key.Name}";

    public string Protocol => Definition.Get("Protocol");

    /// <summary>Null for an HTTP subscription.</summary>
    public string? QueueName { get; } = Arn.Resource(Definition.Get("Endpoint"), "sqs");

    public bool IsPending => Definition.Get(Pending) == "true";

    public bool IsRaw => Definition.Get("RawMessageDelivery") == "true";

    public bool FiltersBody => Definition.Get("FilterPolicyScope") == "MessageBody";

    public FilterPolicy? Filter { get; } = Definition.Get("FilterPolicy") is [_, ..] filter ? FilterPolicy.Parse(filter, Definition.Get("FilterPolicyScope") == "MessageBody") : null;

    public string? DeadLetterQueue { get; } = Definition.Get("RedrivePolicy") is not ("" or "{}") and var redrive
        ? Arn.QueueName(Parameters.FromJson("RedrivePolicy", redrive).Only("deadLetterTargetArn")["deadLetterTargetArn"])
        : null;

    /// <summary>When this broker last logged that it dropped a message.</summary>
    public DateTimeOffset WarnedAt { get; set; }

    public static CatalogKey KeyOf(string topic, string id) => Topic.KeyOf(topic) with { Kind = Kind, Name = id };

    public static Subscription? Find(CatalogSnapshot catalog, CatalogKey key) => Cache.Get(catalog.Find(key));

    public static Subscription? Find(AwsCall call)
    {
        var key = Arn.Resource(call.Input["SubscriptionArn"].Required, "sns")?.Split(':') is [var topic, var id] ? KeyOf(topic, id) : throw NotFound();
        call.Authorize(key.Resource, AclOperation.Describe);
        return Find(call.Catalog, key);
    }

    public static AwsException NotFound() => new("NotFound", "Subscription does not exist", 404);

    public static List<Subscription> OfTopic(CatalogSnapshot catalog, string topic) => [.. Cache.Get(catalog.List(Kind, AclResourceType.Topic, Topic.KeyOf(topic).Resource))];

    public static Subscription OfToken(CatalogSnapshot catalog, Parameters input)
    {
        var hash = MessageText.Sha256(input["Token"].Required);
        return OfTopic(catalog, Topic.NameIn(input["TopicArn"])).Find(one => one.Definition.Get(TokenHash) == hash) ?? throw AwsException.Invalid("Invalid token");
    }

    public static IEnumerable<Subscription> List(AwsCall call) => Cache.Get(call.Catalog.List(Kind).Where(call.MayDescribe));
}
