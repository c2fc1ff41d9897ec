using System.Globalization;
using ClusterLog.Aws.Messages;
using ClusterLog.Aws.Resources;
using ClusterLog.Aws.Wire;
using ClusterLog.Client;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Catalog;
using ClusterLog.Protocol.Routing;
using ClusterLog.Protocol.Security;

namespace ClusterLog.Aws.Sqs;

/// <summary>An SQS queue: a topic and a subscription named <see cref="Topic"/>, and a catalog entry that the subscription owns.</summary>
internal sealed record Queue(CatalogEntry Entry, Definition Definition)
{
    private const string Kind = "sqs.queue";
    private static readonly EntryCache<Queue> Cache = new(static (entry, definition) => new(entry, definition));

    public string Name => Definition.Name;

    public string Topic => Entry.Key.Resource;

    public bool IsFifo => IsFifoName(Name);

    public RedrivePolicy? Redrive { get; } = RedrivePolicy.Parse(Definition.Get("RedrivePolicy"));

    public AwsAccessPolicy Policy { get; } = AwsAccessPolicy.Parse(Definition.Get("Policy"));

    public string this[string attribute] => Definition.Get(attribute, QueueAttributes.Default(attribute, IsFifo));

    public static bool IsFifoName(string name) => name.EndsWith(".fifo", StringComparison.Ordinal);

    public static CatalogKey KeyOf(string topic) => new(Kind, AclResourceType.Subscription, topic);

    public static Queue? OfTopic(CatalogSnapshot catalog, string topic) => Cache.Get(catalog.Find(KeyOf(topic)));

    public static Queue? Find(CatalogSnapshot catalog, string name) => OfTopic(catalog, QueueNames.Of(name));

    /// <summary>Also finds a native or AMQP queue, which has the default attributes. Only for sending to it.</summary>
    public static Queue? FindDestination(AwsCall call, string name)
    {
        var stored = QueueNames.Of(name);
        if (call.Catalog.Find(KeyOf(stored)) is { } entry)
        {
            return Cache.Get(entry);
        }

        return call.Broker.FindSubscription(stored) is var (topic, _) && !TopicName.IsPattern(topic)
            ? new(new(KeyOf(topic), default), new(name, [], []))
            : null;
    }

    /// <summary>Checks the right first, so that a denial does not reveal whether the queue exists.</summary>
    public static Queue? Find(AwsCall call, string name, AclOperation right = AclOperation.Describe)
    {
        call.Authorize(QueueNames.Of(name), right);
        var queue = Find(call.Catalog, name);
        call.CheckTransport(queue?.Policy, right);
        return queue;
    }

    /// <summary>The queue that the request's QueueUrl or path names.</summary>
    public static Queue Of(AwsCall call, AclOperation right = AclOperation.Describe) => (call.Input["QueueUrl"].Text ?? call.Path).TrimEnd('/') is [_, ..] url
        ? Find(call, url[(url.LastIndexOf('/') + 1)..], right) ?? throw AwsException.NoQueue()
        : throw AwsException.Missing("QueueUrl");

    public static IEnumerable<Queue> List(AwsCall call) => Cache.Get(call.Catalog.List(Kind).Where(call.MayDescribe));

    public int Number(string attribute) => int.Parse(this[attribute], CultureInfo.InvariantCulture);

    public ProducerRecord ToRecord(QueueMessage message, string id, string sender) => message.ToRecord(Topic, id, sender) with
    {
        DeliverAfter = (message.DelaySeconds ?? Number("DelaySeconds")) is > 0 and var seconds ? TimeSpan.FromSeconds(seconds) : null,
        MessageId = this["DeduplicationScope"] == "messageGroup" ? message.DeduplicationIdInGroup : message.DeduplicationId,
    };
}
