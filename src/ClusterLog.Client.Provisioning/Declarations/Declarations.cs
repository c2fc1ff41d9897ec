using ClusterLog.Client.Provisioning.Gateways;
using ClusterLog.Client.Provisioning.Syntax;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Routing;
using ClusterLog.Protocol.Security;

namespace ClusterLog.Client.Provisioning.Declarations;

/// <summary>The top-level keys of a file.</summary>
internal static class Sections
{
    public const string Topics = "topics";
    public const string Queues = "queues";
    public const string Exchanges = "exchanges";
    public const string Bindings = "bindings";
    public const string SnsTopics = "snsTopics";
    public const string SnsSubscriptions = "snsSubscriptions";
    public const string Roles = "roles";
    public const string Acls = "acls";
    public const string Quotas = "quotas";

    public static string[] All { get; } =
        [Topics, Queues, Exchanges, Bindings, SnsTopics, SnsSubscriptions, Roles, Acls, Quotas];

    public static string Of(RouteDefinition route) => route switch
    {
        ExchangeDefinition => Exchanges,
        BindingDefinition => Bindings,
        SnsTopicDefinition => SnsTopics,
        _ => SnsSubscriptions,
    };
}

/// <summary>Where a resource and its keys are declared, for messages about them.</summary>
internal sealed class Origin(Location at, string subject)
{
    public Location At => at;

    /// <summary>Starts each message, such as <c>topic 'orders'</c>. Empty for the top level of a file.</summary>
    public string Subject { get; set; } = subject;

    /// <summary>By key, and for the entries of a mapping by <c>key/entry</c>.</summary>
    public Dictionary<string, Location> Keys { get; } = [];

    public Location Of(string key) => Keys.GetValueOrDefault(key, at);

    public string Say(string message) => Subject.Length == 0 ? message : $"{Subject}: {message}";
}

/// <param name="Partitions">0 if it is not declared.</param>
/// <param name="Replicas">0 if it is not declared.</param>
internal sealed record TopicDeclaration(
    Origin Origin, string Name, int Partitions, int Replicas, Dictionary<string, string> Settings)
{
    /// <summary>The key under which the settings are declared.</summary>
    public string SettingsKey { get; init; } = "settings";

    public bool HasOnlyName => Partitions == 0 && Replicas == 0 && Settings.Count == 0;
}

/// <param name="Stored">The name of its subscription.</param>
/// <param name="Topic">The topic or pattern; for a plain queue, <paramref name="Stored"/>.</param>
/// <param name="OwnTopic">The topic of a plain queue; null for a subscription.</param>
internal sealed record QueueDeclaration(
    Origin Origin,
    QueueName Name,
    string Stored,
    string Topic,
    TopicDeclaration? OwnTopic,
    Dictionary<string, string> Settings)
{
    public StartPosition From { get; init; }

    public AmqpQueue? Amqp { get; init; }

    public SqsQueue? Sqs { get; init; }
}

internal sealed record RouteDeclaration(Origin Origin, RouteDefinition Route);

internal sealed record QuotaDeclaration(Origin Origin, string User, Quota Quota);
