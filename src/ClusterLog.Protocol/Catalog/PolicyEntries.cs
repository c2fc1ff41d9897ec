using ClusterLog.Protocol.Routing;
using ClusterLog.Protocol.Security;

namespace ClusterLog.Protocol.Catalog;

/// <summary>The catalog keys of AMQP policies. Their resource stands for a whole virtual host.</summary>
internal static class PolicyEntries
{
    public const string Kind = "amqp.policy";
    public const string OperatorKind = "amqp.operator-policy";

    /// <summary>
    /// Brokers rewrite this entry with every change of a virtual host's policies. It sorts after them, so a restore
    /// writes it last.
    /// </summary>
    public const string VersionKind = "amqp.policy-version";

    /// <summary>A virtual host's default queue type. It decides which policies reach new queues.</summary>
    public const string HostKind = "amqp.vhost";

    /// <summary>What a policy can do to a queue: change, empty, delete or tap it, and send letters to it.</summary>
    public static IReadOnlyList<(AclResourceType Type, AclOperation Operation)> Rights { get; } =
    [
        (AclResourceType.Subscription, AclOperation.Read),
        (AclResourceType.Subscription, AclOperation.Create),
        (AclResourceType.Subscription, AclOperation.Alter),
        (AclResourceType.Subscription, AclOperation.Delete),
        (AclResourceType.Topic, AclOperation.Read),
        (AclResourceType.Topic, AclOperation.Write),
        (AclResourceType.Topic, AclOperation.Create),
        (AclResourceType.Topic, AclOperation.Alter),
        (AclResourceType.Topic, AclOperation.Delete),
    ];

    public static bool IsKind(string kind) => kind is Kind or OperatorKind or VersionKind or HostKind;

    /// <summary>The resource of a virtual host's policies: its prefix, or <c>*</c> for the default one.</summary>
    public static string ScopeOfHost(string virtualHost) =>
        virtualHost == QueueNames.DefaultVirtualHost ? SecurityNames.Any : QueueNames.PrefixOf(virtualHost);

    /// <summary>The resource of the policies that can apply to a stored queue or exchange.</summary>
    public static string ScopeOfResource(string resource) =>
        AmqpValues.Split(resource).VirtualHost is var host && host == QueueNames.DefaultVirtualHost
            ? SecurityNames.Any
            : host + QueueNames.HostSeparator;

    /// <summary>What all stored names in a scope start with.</summary>
    public static string PrefixOf(string scope) => scope == SecurityNames.Any ? string.Empty : scope;

    public static CatalogKey VersionKeyOf(string scope) => new(VersionKind, AclResourceType.Subscription, scope);
}
