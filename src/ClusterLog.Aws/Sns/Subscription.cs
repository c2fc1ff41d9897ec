using ClusterLog.Aws.Messages;
using ClusterLog.Aws.Resources;
using ClusterLog.Aws.Wire;
using ClusterLog.Protocol.Catalog;
using ClusterLog.Protocol.Routing;
using ClusterLog.Protocol.Security;

namespace ClusterLog.Aws.Sns;

/// <summary>An SNS subscription. Its definition has the topic's name. Construction validates the policies.</summary>
internal sealed class Subscription
{
    public const string TokenHash = SnsSubscriptionDefinition.TokenHash;
    public const string Pending = SnsSubscriptionDefinition.Pending;
    private const string Kind = SnsSubscriptionDefinition.Kind;
    private static readonly EntryCache<Subscription> Cache = new(static (entry, definition) =>
        KeyOf(definition.Name, entry.Key.Name) == entry.Key ? new(entry, definition) : throw new FormatException("The entry names another topic."));

    public Subscription(CatalogEntry entry, Definition definition)
    {
        (Entry, Definition) = (entry, definition);
        Route = SnsSubscriptionDefinition.Of(definition.Name, definition.Attributes) with { StoredKey = entry.Key };
        (QueueName, DeadLetterQueue, Destination) = (Route.Queue, Route.DeadLetterQueue, Route.Destination);
        try
        {
            Filter = Route.CompilePolicies();
        }
        catch (FormatException error)
        {
            throw AwsException.Invalid($"Invalid parameter: {error.Message}");
        }
    }

    public CatalogEntry Entry { get; }

    public Definition Definition { get; }

    public SnsSubscriptionDefinition Route { get; }

    public string TopicName => Definition.Name;

    /// <summary>The resource part of its ARN.</summary>
    public string Name => $"{TopicName}:{Entry.Key.Name}";

    /// <summary>Null for an HTTP subscription.</summary>
    public string? QueueName { get; }

    /// <inheritdoc cref="SnsSubscriptionDefinition.Destination"/>
    public string Destination { get; }

    public string Protocol => Route.Protocol;

    public bool IsPending => Route.IsPending;

    public bool IsRaw => Definition.Get("RawMessageDelivery") == "true";

    public bool FiltersBody => Route.FiltersBody;

    public FilterPolicy? Filter { get; }

    public string? DeadLetterQueue { get; }

    public static CatalogKey KeyOf(string topic, string id) => SnsSubscriptionDefinition.KeyOf(topic, id);

    public static Subscription? Of(CatalogEntry entry) => Cache.Get(entry);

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
