using System.Globalization;
using ClusterLog.Aws.Messages;
using ClusterLog.Aws.Resources;
using ClusterLog.Aws.Wire;
using ClusterLog.Protocol.Catalog;
using ClusterLog.Protocol.Routing;
using ClusterLog.Protocol.Security;

namespace ClusterLog.Aws.Sns;

/// <summary>An SNS topic. It stores no messages: it is a catalog entry, guarded by the ACLs of the topic name <c>sns.NAME</c>.</summary>
internal sealed record Topic(CatalogEntry Entry, Definition Definition)
{
    private const string Kind = SnsTopicDefinition.Kind;
    private static readonly EntryCache<Topic> Cache = new(static (entry, definition) => new(entry, definition));

    public string Name => Definition.Name;

    public bool IsFifo => Sqs.Queue.IsFifoName(Name);

    public AwsAccessPolicy Policy { get; } = AwsAccessPolicy.Parse(Definition.Get("Policy"));

    public int MessageBytesMax => int.Parse(this["MaximumMessageSize"], CultureInfo.InvariantCulture);

    /// <summary>The attribute's value, or its default.</summary>
    public string this[string attribute] =>
        Definition.Get(attribute) is [_, ..] value ? value : AwsAttributes.OfTopics[attribute].Default;

    public static CatalogKey KeyOf(string name) => SnsTopicDefinition.KeyOf(name);

    public static string NameIn(Parameters arn) => Arn.Resource(arn.Required, "sns")
        ?? throw AwsException.Invalid(
            $"Invalid parameter: {arn.Name} must be a topic's ARN, such as arn:aws:sns:REGION:ACCOUNT:NAME");

    public static Topic? Find(CatalogSnapshot catalog, string name) =>
        Cache.Get(catalog.Find(KeyOf(name))) is { } topic && topic.Name == name ? topic : null;

    public static Topic? Find(AwsCall call, string name, AclOperation right = AclOperation.Describe)
    {
        call.Authorize(KeyOf(name).Resource, right);
        var topic = Find(call.Catalog, name);
        call.CheckTransport(topic?.Policy, right);
        return topic;
    }

    public static Topic Of(AwsCall call, AclOperation right = AclOperation.Describe)
    {
        var (arn, alias) = (call.Input["TopicArn"], call.Input["TargetArn"]);
        return arn.IsPresent && alias.IsPresent ? throw AwsException.Invalid("Invalid parameter: give either TopicArn or TargetArn")
            : Find(call, NameIn(alias.IsPresent ? alias : arn), right) ?? throw new AwsException("NotFound", "Topic does not exist", 404);
    }

    public static IEnumerable<Topic> List(AwsCall call) => Cache.Get(call.Catalog.List(Kind).Where(call.MayDescribe));

    /// <summary>The id by which the topic recognizes a repeat, in the whole topic or in the message's group.</summary>
    public string? DeduplicationIdOf(QueueMessage message) => Definition.Get("FifoThroughputScope") == "MessageGroup"
        ? message.DeduplicationIdInGroup
        : message.DeduplicationId;
}
