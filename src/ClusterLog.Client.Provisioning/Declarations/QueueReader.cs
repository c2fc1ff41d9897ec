using ClusterLog.Client.Provisioning.Gateways;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Routing;

namespace ClusterLog.Client.Provisioning.Declarations;

/// <summary>Reads the items of <c>topics</c> and <c>queues</c>.</summary>
internal static class QueueReader
{
    /// <summary>This subscription setting is operational state, so it is neither applied nor exported.</summary>
    public const string Paused = "paused";

    private const int CountMax = 1_000_000;

    private static readonly string[] OwnTopicKeys = ["partitions", "replicas", "topicSettings"];
    private static readonly string[] AmqpKeys = ["durable", "arguments"];
    private static readonly string[] SqsKeys = ["attributes", "tags"];

    public static string[] TopicKeys { get; } = ["name", "partitions", "replicas", "settings"];

    public static string[] QueueKeys { get; } =
        ["name", "topic", "from", "settings", "vhost", "protocol", .. OwnTopicKeys, .. AmqpKeys, .. SqsKeys];

    public static void ReadTopic(Fields fields, DeclarationSet set)
    {
        var name = fields.Required("name");
        var topic = TopicOf(fields, name ?? string.Empty, "settings");
        if (TopicName.IsValid(name))
        {
            set.Add(set.Topics, name, topic, static one => one.Origin);
        }
        else if (name is not null)
        {
            fields.Error("name", $"the name is invalid. {TopicName.Rule}");
        }
    }

    public static void ReadQueue(Fields fields, DeclarationSet set)
    {
        var (name, host, topic) = (fields.Required("name"), fields.Text("vhost"), fields.Text("topic"));
        var protocol = fields.Choice("protocol", "native", "amqp", "sqs");
        var isPlain = !fields.Has("topic");
        Refuse(fields, isPlain, [.. OwnTopicKeys, "vhost", "protocol"], "a queue without 'topic'");
        Refuse(fields, !isPlain, ["from"], "a queue with 'topic'");
        Refuse(fields, protocol == "amqp", AmqpKeys, "a queue with 'protocol: amqp'");
        Refuse(fields, protocol == "sqs", SqsKeys, "a queue with 'protocol: sqs'");
        Refuse(fields, protocol != "sqs", ["vhost"], "a native or AMQP queue");
        var settings = fields.Settings("settings");
        if (settings.Remove(Paused))
        {
            fields.Warn($"settings/{Paused}", $"'{Paused}' is ignored, because apply does not pause or resume");
        }

        var stored = name is null ? null : StoredNameOf(fields, name, host, isPlain, protocol);
        var ownTopic = isPlain ? TopicOf(fields, stored ?? string.Empty, "topicSettings") : null;
        var from = fields.Choice("from", "earliest", "latest") == "latest" ? StartPosition.Latest : default;
        if (name is null || stored is null || (!isPlain && topic is null))
        {
            return;
        }

        var given = new QueueName(name, host ?? QueueNames.DefaultVirtualHost);
        var queue = new QueueDeclaration(fields.Origin, given, stored, topic ?? stored, ownTopic, settings)
        {
            From = from,
            Amqp = protocol == "amqp" ? ReadAmqp(fields) : null,
            Sqs = protocol == "sqs" ? ReadSqs(fields, name) : null,
        };
        set.Add(set.Queues, stored, queue, static one => one.Origin);
    }

    private static TopicDeclaration TopicOf(Fields fields, string name, string settingsKey) => new(
        fields.Origin,
        name,
        (int)(fields.Number("partitions", 1, CountMax) ?? 0),
        (int)(fields.Number("replicas", 1, CountMax) ?? 0),
        fields.Settings(settingsKey))
    {
        SettingsKey = settingsKey,
    };

    private static void Refuse(Fields fields, bool areAllowed, string[] keys, string owner)
    {
        foreach (var key in keys.Where(key => !areAllowed && fields.Has(key)))
        {
            fields.Error(key, $"only {owner} can have '{key}'");
        }
    }

    private static string? StoredNameOf(Fields fields, string name, string? host, bool isPlain, string? protocol)
    {
        var isReserved = name.StartsWith("__", StringComparison.Ordinal);
        var problem = isPlain switch
        {
            false when !TopicName.IsValid(name) => TopicName.Rule,
            false when isReserved => "It must not start with two underscores.",
            true when protocol == "sqs" && !SnsValue.IsName(AwsName.WithoutDots(name), 80) =>
                "Use 1 to 80 letters, digits, '_' or '-'. The name of a FIFO queue ends in .fifo.",
            true when name.Length == 0 || !AmqpValues.IsShort(name) => "It must have 1 to 255 bytes.",
            true when host is not null && (host.Length == 0 || !AmqpValues.IsShort(host)) =>
                "Its virtual host must have 1 to 255 bytes.",
            _ => null,
        };
        if (problem is not null)
        {
            fields.Error("name", $"the name is invalid. {problem}");
            return null;
        }

        return !isPlain ? name : isReserved ? QueueNames.Of(name, host ?? "/") : QueueName.Resolve(name, host);
    }

    private static AmqpQueue? ReadAmqp(Fields fields)
    {
        try
        {
            return AmqpQueue.Declare(fields.Flag("durable") ?? true, fields.Arguments("arguments"));
        }
        catch (FormatException error)
        {
            fields.Error("arguments", error.Message);
            return null;
        }
    }

    private static SqsQueue? ReadSqs(Fields fields, string name)
    {
        var attributes = RouteReader.ReadAttributes(fields, AwsAttributes.OfQueues, SnsValue.IsFifo(name));
        try
        {
            return SqsQueue.Declare(name, attributes, fields.Attributes("tags"));
        }
        catch (FormatException error)
        {
            fields.Error("attributes", error.Message);
            return null;
        }
    }
}
