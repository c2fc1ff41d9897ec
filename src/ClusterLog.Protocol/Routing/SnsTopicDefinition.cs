using System.Collections.Immutable;
using ClusterLog.Protocol.Catalog;
using ClusterLog.Protocol.Security;
using ClusterLog.Protocol.Text;

namespace ClusterLog.Protocol.Routing;

/// <summary>
/// An SNS topic. It does not store messages. Access is controlled by the ACLs for the topic name <c>sns.NAME</c>.
/// </summary>
/// <param name="Name">
/// 1 to 256 ASCII letters, digits, <c>_</c> and <c>-</c>. The name of a FIFO topic ends in <c>.fifo</c>. A name with a
/// tenant prefix may also contain dots.
/// </param>
public sealed record SnsTopicDefinition(string Name) : RouteDefinition
{
    internal const string Kind = "sns.topic";

    /// <summary>
    /// The SNS topic attributes, such as <c>DisplayName</c> and <c>SignatureVersion</c>, and for a FIFO topic
    /// <c>ContentBasedDeduplication</c> and <c>FifoThroughputScope</c>.
    /// </summary>
    public IReadOnlyDictionary<string, string> Attributes { get; init; } = ImmutableDictionary<string, string>.Empty;

    /// <summary>The topic's tags. They are stored but do not affect behavior.</summary>
    public IReadOnlyDictionary<string, string> Tags { get; init; } = ImmutableDictionary<string, string>.Empty;

    internal override CatalogKey Key => KeyOf(Name);

    internal static string ResourceOf(string name) => QueueNames.Of("sns." + name);

    /// <summary>The topic for failed notifications of HTTP subscriptions without a redrive policy.</summary>
    internal static string DeadLettersOf(string name) => QueueNames.Of($"sns.{name}.dead");

    internal static CatalogKey KeyOf(string name) => new(Kind, AclResourceType.Topic, ResourceOf(name));

    internal static SnsTopicDefinition Decode(CatalogEntry entry)
    {
        var value = SnsValue.Decode(entry);
        return new(value.Name) { Attributes = value.Attributes, Tags = value.Tags };
    }

    internal override CatalogEntry ToEntry()
    {
        var attributes = new Dictionary<string, string>(Attributes);
        if (SnsValue.IsFifo(Name))
        {
            attributes.TryAdd("FifoTopic", "true");
            attributes.TryAdd("ContentBasedDeduplication", "false");
            attributes.TryAdd("FifoThroughputScope", "Topic");
        }

        return new(Key, new SnsValue(Name, attributes, Tags).Encode());
    }

    internal override void Validate()
    {
        Require(
            SnsValue.IsName(AwsName.WithoutDots(Name), 256),
            "the name of an SNS topic must have 1 to 256 letters, digits, '_' or '-'");
        Require(SnsValue.IsXmlText(Attributes.Concat(Tags)), "attributes and tags must not have control characters");
        foreach (var attribute in Attributes)
        {
            Require(
                AwsAttributes.IsValid(AwsAttributes.OfTopics, attribute.Key, attribute.Value, SnsValue.IsFifo(Name)),
                $"the attribute {PrintableText.Shorten(attribute.Key)} is not supported, or not with this value or "
                + "type of topic");
        }
    }
}
