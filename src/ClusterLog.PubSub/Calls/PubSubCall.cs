using ClusterLog.Client;
using ClusterLog.Client.FrontEnds;
using ClusterLog.Gateways;
using ClusterLog.Gateways.Messages;
using ClusterLog.Gateways.Sessions;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Naming;
using ClusterLog.Protocol.Security;
using ClusterLog.PubSub.Wire;
using Grpc.Core;
using Microsoft.AspNetCore.Http.Features;

namespace ClusterLog.PubSub.Calls;

/// <summary>
/// What a method works with. The broker does not check reads of its local metadata, so methods authorize before they
/// look anything up. A denial then does not reveal whether a resource exists.
/// </summary>
internal sealed record PubSubCall(
    string Method,
    ClientLease Lease,
    ILocalBroker Broker,
    IPubSubHost Host,
    PubSubNames Names,
    CancellationToken Aborted)
{
    /// <summary>Takes the resources that the call uses, for the connection registry.</summary>
    public HttpConnectionOwner? Connection { get; init; }

    /// <summary>The resources that the call has authorized, for its error message.</summary>
    public GivenNames Given { get; } = new();

    public ClusterLogClient Client => Lease.Client;

    public Admin Admin => Lease.Client.Admin;

    public static PubSubCall Of(ServerCallContext context) =>
        context.GetHttpContext().Features.GetRequiredFeature<PubSubCall>();

    /// <summary>The name of the topic or subscription that holds a resource.</summary>
    public string Stored(ResourceName name)
    {
        var stored = Names.ToQueueName(name.Project, name.Id).ToStoredName();
        return name.Collection == ResourceName.Snapshots ? SnapshotNames.SubscriptionOf(stored) : stored;
    }

    /// <summary>Checks rights on a resource, which need not exist, and returns its stored name.</summary>
    public string Authorize(ResourceName name, params ReadOnlySpan<AclOperation> operations)
    {
        var stored = Stored(name);
        Given.Add(stored, name.Id);
        foreach (var operation in operations)
        {
            Broker.Authorize(Lease.Caller, Method, TypeOf(name.Collection), stored, operation);
        }

        return stored;
    }

    /// <summary>Checks Read on a subscription's topic, which the error does not name.</summary>
    public void AuthorizeTopicOf(StoredSubscription subscription)
    {
        try
        {
            Broker.Authorize(Lease.Caller, Method, AclResourceType.Topic, subscription.Topic.Name, AclOperation.Read);
        }
        catch (ClusterLogException error) when (error.Code == ErrorCode.AccessDenied)
        {
            throw Statuses.Of(
                StatusCode.PermissionDenied, $"User '{Lease.User}' needs Read on the topic of '{subscription.Name}'.");
        }
    }

    public bool Allows(string collection, string stored, AclOperation operation = AclOperation.Describe) =>
        Broker.Allows(Lease.Caller, TypeOf(collection), stored, operation);

    /// <summary>
    /// Waits until this broker has every change that was committed before, also through other brokers.
    /// </summary>
    public async Task SyncAsync()
    {
        if (!await Broker.TrySyncAsync())
        {
            throw Statuses.Of(StatusCode.Unavailable, "This broker cannot reach the controller.");
        }
    }

    /// <summary>Updates the pooled client, which may not know the topic, or an earlier one of its name.</summary>
    public async Task FollowAsync(StoredTopic topic)
    {
        if (!await Client.TryFollowTopicAsync(topic.Name, topic.Id, Aborted))
        {
            throw new ClusterLogException(ErrorCode.TopicIdMismatch, "The topic has just been created or deleted.");
        }
    }

    private static AclResourceType TypeOf(string collection) =>
        collection == ResourceName.Topics ? AclResourceType.Topic : AclResourceType.Subscription;
}
