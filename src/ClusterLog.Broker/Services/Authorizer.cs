using ClusterLog.Broker.Foundation.Options;
using ClusterLog.Broker.State.Accounts;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Routing;
using ClusterLog.Protocol.Security;
using ClusterLog.Protocol.Text;
using ClusterLog.Replication.Foundation;

namespace ClusterLog.Broker.Services;

/// <summary>
/// Checks a request against the current ACLs. Nothing is cached, so a revocation applies to the next check. Services check before they
/// look a resource up, so that a denial does not reveal whether it exists. An allowed check does not allocate.
/// </summary>
internal readonly struct Authorizer(ServiceRequest request)
{
    /// <summary>Stands in the audit log for the resource of a request that any topic or channel would allow.</summary>
    private const string AnyName = "(any)";

    private const int StartRetryMs = 100;

    public AuthorizationMode Mode => request.Services.Options.Authorization.Mode;

    /// <summary>For names that the caller did not send.</summary>
    public NameFilter Names => new(CanSee);

    /// <summary>Whether a link's fetch may return the records that are past retention and kept for workers.</summary>
    public bool CanReadExpired => Mode != AuthorizationMode.Enforce
        || Allows(AclResourceType.Cluster, SecurityNames.Any, AclOperation.ClusterAction);

    /// <summary>The metadata that the request is judged by: the broker's, or that of a <see cref="DryRun"/>.</summary>
    public MetadataSnapshot Snapshot => Previewed ?? request.Services.Metadata.Snapshot;

    private MetadataSnapshot? Previewed => (request as AccessCheck)?.Previewed;

    private SecuritySnapshot Rules => Snapshot.Security;

    private string User => request.Caller.Principal.Name;

    /// <summary>Returns the error for the caller, or null if the request may proceed.</summary>
    public BrokerException? Refuse(AclResourceType type, string name, AclOperation operation) =>
        Mode == AuthorizationMode.Off ? null : Decide(Allows(type, name, operation), type, name, operation);

    /// <summary>As <see cref="Refuse"/>, for a batch. Only here does a route give access to a topic.</summary>
    public BrokerException? RefuseBatch(string topic) =>
        request.Caller.Principal.IsRouting && Mode != AuthorizationMode.Off
            ? request.Caller.RoutedWrites.Refuse(request, topic)
            : Refuse(AclResourceType.Topic, topic, AclOperation.Write);

    public void Topic(string name, AclOperation operation) => Throw(Refuse(AclResourceType.Topic, name, operation));

    /// <summary>As <see cref="Topic"/>, for a name that the caller did not send.</summary>
    public void StoredTopic(string name, AclOperation operation, string hiddenAs = NameFilter.Hidden)
    {
        if (Refuse(AclResourceType.Topic, name, operation) is { } refusal)
        {
            throw refusal.Code == ErrorCode.AccessDenied
                ? new BrokerException(refusal.Code, Names.HideIn(refusal.Message, name, hiddenAs))
                : refusal;
        }
    }

    /// <summary>As <see cref="ReadTopics"/>, for the topics of a subscription, which the error does not name.</summary>
    public void ReadTopicsOf(string subscription, string patterns)
    {
        try
        {
            ReadTopics(patterns);
        }
        catch (BrokerException error) when (error.Code == ErrorCode.AccessDenied && patterns != subscription)
        {
            throw new BrokerException(
                error.Code,
                $"{request.Caller.Principal} needs Read on the topics of subscription "
                + $"'{PrintableText.Shorten(subscription)}'.");
        }
    }

    public void Group(string name, AclOperation operation) => Throw(Refuse(AclResourceType.Group, name, operation));

    /// <summary>Read on a share group is enough to consume from the subscriptions that were created for it.</summary>
    public void Subscription(string name, AclOperation operation) => Throw(
        operation == AclOperation.Read
            && request.ShareGroup is { Length: > 0 } group
            && request.Services.Metadata.Snapshot.Subscriptions.GetValueOrDefault(name)?.Settings.ShareGroup == group
            ? Refuse(AclResourceType.Group, group, operation)
            : Refuse(AclResourceType.Subscription, name, operation));

    public void Transaction(string id, AclOperation operation) => Throw(Refuse(AclResourceType.TransactionalId, id, operation));

    public void Cluster(AclOperation operation) => Throw(Refuse(AclResourceType.Cluster, SecurityNames.Any, operation));

    /// <summary>A subscription gives no access to a topic that the caller may not read.</summary>
    public void Queue(string subscription, string topic, AclOperation operation = AclOperation.Read)
    {
        Subscription(subscription, operation);
        Topic(topic, AclOperation.Read);
    }

    /// <summary>As in Kafka, Create on the cluster covers every topic.</summary>
    public void CreateTopic(string name) => Throw(Decide(
        Allows(AclResourceType.Cluster, SecurityNames.Any, AclOperation.Create) || Allows(AclResourceType.Topic, name, AclOperation.Create),
        AclResourceType.Topic,
        name,
        AclOperation.Create));

    public void InitProducer() => Throw(Decide(
        Allows(AclResourceType.Cluster, SecurityNames.Any, AclOperation.IdempotentWrite)
            || AllowsAny(AclResourceType.Topic, AclOperation.Write),
        AclResourceType.Topic,
        AnyName,
        AclOperation.Write));

    public void AnyChannel() => Throw(Decide(
        AllowsAny(AclResourceType.Channel, AclOperation.Read), AclResourceType.Channel, AnyName, AclOperation.Read));

    /// <summary>As <see cref="Refuse"/>, for every name with a prefix.</summary>
    public BrokerException? RefusePrefix(AclResourceType type, string prefix, AclOperation operation) =>
        Mode == AuthorizationMode.Off
            ? null
            : Decide(AllowsPrefix(type, prefix, operation), type, prefix + '*', operation);

    /// <summary>As <see cref="CanSee"/>, for every name with a prefix.</summary>
    public bool CanSeePrefix(AclResourceType type, string prefix) => Mode != AuthorizationMode.Enforce
        || (CanSee(type, prefix + '\0') && AllowsPrefix(type, prefix, AclOperation.Describe));

    /// <summary>Requires Read on every topic that comma-separated names or patterns can match, now or later.</summary>
    public void ReadTopics(string patterns)
    {
        foreach (var pattern in Mode == AuthorizationMode.Off ? [] : patterns.Split(',', StringSplitOptions.TrimEntries).Distinct())
        {
            var wildcard = pattern.AsSpan().IndexOfAny('*', '#');
            if (wildcard < 0)
            {
                Topic(pattern, AclOperation.Read);
                continue;
            }

            var isAllowed = AllowsPrefix(AclResourceType.Topic, pattern[..wildcard], AclOperation.Read);
            Throw(Decide(isAllowed, AclResourceType.Topic, pattern, AclOperation.Read));

            // "orders.#" also matches "orders".
            if (wildcard > 1 && pattern.AsSpan(wildcard - 1).TrimEnd(".#").IsEmpty)
            {
                Topic(pattern[..(wildcard - 1)], AclOperation.Read);
            }
        }
    }

    /// <summary>Whether a listing includes the resource. Omissions are not audited.</summary>
    public bool CanSee(AclResourceType type, string name)
    {
        if (Mode != AuthorizationMode.Enforce)
        {
            return true;
        }

        request.Services.RequireCaughtUp();
        return Allows(type, name, AclOperation.Describe);
    }

    /// <summary>Audits a denial and returns its error; null in audit mode.</summary>
    /// <param name="reason">Follows the user's name in the message.</param>
    public BrokerException? Deny(string resource, string reason)
    {
        var isEnforced = Mode == AuthorizationMode.Enforce;
        if (!isEnforced && Previewed is not null)
        {
            // The real request follows, and is audited.
            return null;
        }

        request.Services.Audit.Record(request.Caller, request.ApiName, resource, isEnforced ? AuditOutcome.Denied : AuditOutcome.WouldDeny, reason);
        return isEnforced ? new BrokerException(ErrorCode.AccessDenied, $"{request.Caller.Principal} {reason}.") : null;
    }

    /// <summary>What the ACLs say, whatever the mode. A wildcard on topics alone does not open the internal ones.</summary>
    public bool Allows(AclResourceType type, string name, AclOperation operation)
    {
        if (type == AclResourceType.Subscription)
        {
            name = RetirementRules.AclNameOfSubscription(request.Services.Metadata.Snapshot, name);
        }

        if (type != AclResourceType.Topic)
        {
            return AclsAllow(type, name, operation);
        }

        if (FindsLeaders(type, operation))
        {
            return true;
        }

        return RouteTopics.SourceOf(name) is { } source
            ? AllowsRouteTopic(name, source, operation)
            : AclsAllow(type, RetirementRules.AclNameOf(request.Services.Metadata.Snapshot, name), operation);
    }

    /// <summary>As <see cref="Allows"/>, for every name with a prefix.</summary>
    public bool AllowsPrefix(AclResourceType type, string prefix, AclOperation operation) =>
        Rules.AllowsPrefix(User, request.Caller.Host, type, prefix, operation)
        && (request.Caller.ForwardedHost is not { } host || Rules.AllowsPrefix(User, host, type, prefix, operation));

    /// <inheritdoc cref="SecuritySnapshot.Denies"/>
    public bool Denies(AclResourceType type, string name, bool isPrefix, AclOperation operation) =>
        Rules.Denies(User, request.Caller.Host, type, name, isPrefix, operation)
        || (request.Caller.ForwardedHost is { } host && Rules.Denies(User, host, type, name, isPrefix, operation));

    // Only a gateway writes there, because it checks what a message claims. Without logins it cannot be told apart.
    private bool AllowsRouteTopic(string topic, string source, AclOperation operation)
    {
        var isGateway = request.Caller.Principal.IsRouting
            || request.Services.Options.Authentication.Mode == AuthenticationMode.Off;
        var readsIds = operation == AclOperation.Read && isGateway && !RouteTopics.IsDelayed(topic);
        return operation == AclOperation.Write || readsIds
            ? isGateway && AclsAllow(AclResourceType.Topic, source, AclOperation.Write)
            : AclsAllow(AclResourceType.Topic, source, operation);
    }

    // A gateway looks up where to send its copies, and shows the publisher nothing of that.
    private bool FindsLeaders(AclResourceType type, AclOperation operation) =>
        operation == AclOperation.Describe && type == AclResourceType.Topic && request.Caller.Principal.IsRouting;

    private bool AllowsAny(AclResourceType type, AclOperation operation) =>
        Rules.AllowsAny(User, request.Caller.Host, type, operation)
        && (request.Caller.ForwardedHost is not { } host || Rules.AllowsAny(User, host, type, operation));

    private bool AclsAllow(AclResourceType type, string name, AclOperation operation) =>
        Rules.Allows(User, request.Caller.Host, type, name, operation)
        && (request.Caller.ForwardedHost is not { } host || Rules.Allows(User, host, type, name, operation))
        && (type != AclResourceType.Topic
            || name is not (InternalTopics.Groups or InternalTopics.Transactions or InternalTopics.Audit
                or NameFilter.Hidden)
            || Allows(AclResourceType.Cluster, SecurityNames.Any, AclOperation.Describe));

    private BrokerException? Decide(bool isAllowed, AclResourceType type, string name, AclOperation operation)
    {
        if (!request.Services.Metadata.HasCaughtUp)
        {
            return Mode == AuthorizationMode.Enforce
                ? new BrokerException(ErrorCode.MetadataNotAvailable, "This broker is still loading the ACLs.", StartRetryMs)
                : null;
        }

        if (isAllowed || Mode == AuthorizationMode.Off)
        {
            return null;
        }

        var kind = type.ToString().ToLowerInvariant();
        if (type == AclResourceType.Cluster)
        {
            return Deny(kind, $"needs {operation} on the cluster");
        }

        var resource = name == AnyName ? $"at least one {kind}" : $"{kind} '{PrintableText.Shorten(name)}'";
        return Deny($"{kind}:{name}", $"needs {operation} on {resource}");
    }

    private static void Throw(BrokerException? refusal)
    {
        if (refusal is not null)
        {
            throw refusal;
        }
    }
}
