using System.Net;
using System.Security.Cryptography;
using ClusterLog.Broker.Foundation.Options;
using ClusterLog.Broker.Hosting.Http;
using ClusterLog.Broker.Services;
using ClusterLog.Broker.Services.Admin;
using ClusterLog.Broker.Services.Authentication;
using ClusterLog.Broker.Services.Channels;
using ClusterLog.Broker.State.Accounts;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.State.Tiering;
using ClusterLog.Client;
using ClusterLog.Features.Registry;
using ClusterLog.Gateways.Sessions;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Catalog;
using ClusterLog.Protocol.Channels;
using ClusterLog.Protocol.Links;
using ClusterLog.Protocol.Schemas;
using ClusterLog.Protocol.Security;
using ClusterLog.Protocol.Transports;
using ClusterLog.Replication.Foundation;
using ClusterLog.Replication.Foundation.Features;

namespace ClusterLog.Server.Hosting;

/// <summary>Adapts the broker to the gateways, which do not reference it.</summary>
internal sealed class LocalBroker(GatewayAccess broker) : ILocalBroker
{
    public string ClientAddress => broker.ClientAddress().ToString();

    public Dialer? Dialer => broker.Dialer;

    public long ClusterId => Services.Metadata.Snapshot.ClusterId;

    public bool IsServing => Services.Metadata.HasCaughtUp && !Services.IsStopping;

    public IReadOnlyList<int> LiveBrokers =>
    [
        .. Services.Metadata.Snapshot.Brokers.Keys
            .Where(id => id == Services.Options.BrokerId || Services.Peers.IsConnected(new(id))),
    ];

    public long Version => (long)Services.Metadata.Snapshot.Version.Value;

    public bool WasRecovered => !Services.Metadata.Snapshot.Recoveries.IsEmpty;

    public bool HasQueueModel => Services.Metadata.Snapshot.FeatureLevel >= FeatureLevel.QueueModel;

    public bool HasCompatibility => Services.Metadata.Snapshot.FeatureLevel >= FeatureLevel.Compatibility;

    public bool HasTransactionalTrims => Services.Metadata.Snapshot.FeatureLevel >= FeatureLevel.Failover;

    public bool HasRetryPolicies => Services.Metadata.Snapshot.FeatureLevel >= FeatureLevel.Letters;

    public int? DefaultDeliveryLimit => broker.Options.Amqp.DefaultDeliveryLimit is >= 0 and var limit ? limit : null;

    public CatalogSnapshot Catalog => Services.Metadata.Snapshot.Catalog;

    public ILocalRoutes Routes => field ??= new LocalRoutes(this, Services);

    public IGatewayPeers Peers => field ??= new LocalPeers(Services.GatewayQuestions);

    public TimeProvider Clock => Services.Clock;

    public string? DeadlineRefusal => Services.Clock.DeadlineRefusal;

    public bool HasRecentCatalog =>
        Services.CatalogPeers.IsAwaited(Services.Options.BrokerId, Services.MetadataBarrier.Age);

    private ClientServices Services => broker.Services;

    private SecuritySnapshot Security => Services.Metadata.Snapshot.Security;

    private HttpLogin Login =>
        broker.Login ?? throw new ClusterLogException(ErrorCode.AuthenticationFailed, "Authentication is off on this broker.");

    public bool CanReach(int brokerId) => Services.CanReach(brokerId);

    public Task<bool> TrySyncAsync() => Services.MetadataBarrier.TryPassAsync();

    public Task<bool> TrySyncAsync(TimeSpan timeout) => Services.MetadataBarrier.TryPassAsync(timeout);

    public Task WaitForChangeAsync(long version, CancellationToken cancellationToken) =>
        Services.Metadata.WaitForVersionAsync(new((ulong)version + 1), cancellationToken);

    public async Task<bool> EncryptsAtRestAsync(CancellationToken cancellationToken) => Services.MasterKeys.Encrypts
        && !(await Services.MasterKeys.GetAsync(cancellationToken)).Ids.Contains(DataKeyHistory.NoMasterKey);

    public async Task ChangeCatalogAsync(CatalogChange[] changes, CancellationToken cancellationToken)
    {
        try
        {
            var changeId = BitConverter.ToInt64(RandomNumberGenerator.GetBytes(sizeof(long))) | 1;
            await Services.MetadataService.CommitAsync(
                new AlterCatalogCommand(changeId, changes), Services.AdminTimeout(0), cancellationToken);
        }
        catch (BrokerException error)
        {
            throw Convert(error);
        }
    }

    public async Task DeleteExpiredTopicAsync(CatalogEntry entry, CancellationToken cancellationToken)
    {
        try
        {
            await TopicExpiry.DeleteAsync(Services, entry, cancellationToken);
        }
        catch (BrokerException error)
        {
            throw Convert(error);
        }
    }

    public Task<long> OpenSessionAsync() => broker.Sessions.OpenAsync();

    public bool HasSessionEnded(long id) => broker.Sessions.Live.HasEnded(id);

    public (Guid Id, int Partitions)? FindTopic(string name) =>
        Services.Metadata.Snapshot.Topics.TryGetValue(name, out var topic) ? (topic.Id, topic.Partitions.Length) : null;

    public IEnumerable<string> TopicNames =>
        Services.Metadata.Snapshot.Topics.Values.Where(static one => !one.IsInternal).Select(static one => one.Name);

    public (int Topics, int ReplicasPerBroker) TopicLimits =>
        (Services.Options.Topics.TopicsMax, Services.Options.Topics.ReplicasPerBrokerMax);

    public LocalTopic? DescribeTopic(string name) =>
        Services.Metadata.Snapshot.Topics.GetValueOrDefault(name) is { IsInternal: false } topic
            ? LocalTopics.Describe(topic, Services.Options.Limits)
            : null;

    public void CountKinesisRequest(string action, string result) =>
        broker.Metrics.Kinesis.CountRequest(action, result);

    public void AddKinesisSubscriptions(int change) => broker.Metrics.Kinesis.AddSubscriptions(change);

    public void CountRedisCommands(string command, int count) => broker.Metrics.Redis.Received(command, count);

    public void CountRedisError(string prefix) => broker.Metrics.Redis.Failed(prefix);

    public bool ValidatesSchemas(string topic) =>
        Services.Metadata.Snapshot.Topics.TryGetValue(topic, out var found) && found.Config.ValidatesSchemas;

    public bool IsMirror(string topic) =>
        Services.Metadata.Snapshot.Topics.TryGetValue(topic, out var found) && found.Config.IsMirror;

    public string? DescribeReadOnly(string topic) =>
        Services.Metadata.Snapshot.Topics.TryGetValue(topic, out var found) && found.Config.IsReadOnly
            ? found.Partitions[0].DescribeReadOnly()
            : null;

    public TopicLineage? LineageOf(string topic) =>
        Services.Metadata.Snapshot.Topics.GetValueOrDefault(topic)?.Config.Lineage;

    public long? MaxRecordBytesOf(string topic) =>
        Services.Metadata.Snapshot.Topics.GetValueOrDefault(topic)?.Config.MaxRecordBytes;

    public string? MirrorLinkOf(string topic) =>
        Services.Metadata.Snapshot.Topics.GetValueOrDefault(topic)?.Config is { IsMirror: true } config
            ? config.MirrorLink
            : null;

    public SubjectVersion? FindSchema(GatewayCaller caller, int id) =>
        LocalSchemaLookup.Find(Services, caller.Session.User, caller.Address, id);

    public bool HasTenant(string resource) => Security.Tenants.Of(resource) is not null;

    public IReadOnlyList<string> TenantPrefixesOf(GatewayCaller caller) =>
    [
        .. Security.AdministeredBy(caller.Session.User)
            .Prepend(Security.Tenants.OfAccount(caller.Session.User))
            .OfType<Tenant>()
            .Select(static tenant => tenant.Prefix),
    ];

    public (string Topic, long Version)? FindSubscription(string name) =>
        Services.Metadata.Snapshot.Subscriptions.TryGetValue(name, out var found) ? (found.Topic, (long)found.Id.Value) : null;

    public bool HasFailureLimit(string subscription) =>
        Services.Metadata.Snapshot.Subscriptions.GetValueOrDefault(subscription)?.Settings.FailuresMax > 0;

    public async Task<(string User, Func<bool> IsValid)> LogInAsync(IPAddress address, string? user, string secret, CancellationToken cancellationToken)
    {
        try
        {
            return await Login.LogInAsync(address, user, secret, cancellationToken);
        }
        catch (BrokerException error)
        {
            throw Convert(error);
        }
    }

    public async Task<Session> LogInAsync(
        IPAddress address, CertificateLogin certificate, CancellationToken cancellationToken)
    {
        try
        {
            var (user, isValid) = await Login.LogInAsync(address, certificate, cancellationToken);
            return new(user, (ActAs(user, long.MaxValue) ?? throw SessionStore.Ended()).Credentials, isValid);
        }
        catch (BrokerException error)
        {
            throw Convert(error);
        }
    }

    public void CheckThrottle(IPAddress address, string user)
    {
        try
        {
            Login.CheckThrottle(address, user);
        }
        catch (BrokerException error)
        {
            throw Convert(error);
        }
    }

    public string? CheckAccessKey(IPAddress address, string keyId, Func<string, bool> isProof)
    {
        try
        {
            return Login.CheckAccessKey(address, keyId, isProof);
        }
        catch (BrokerException error)
        {
            throw Convert(error);
        }
    }

    public bool HasAccessKey(string keyId) => Security.AccessKeys.ContainsKey(keyId);

    public Session? ActAs(string user, long since) => Security.Users.TryGetValue(user, out var account) && account.CreatedVersion <= since
        ? Session.WithTickets(
            user,
            () => Services.Tickets.Issue(new(user, account.CredentialVersion)),
            () => Security.Users.GetValueOrDefault(user)?.CredentialVersion == account.CredentialVersion)
        : null;

    public Credentials CredentialsOf(Session session, bool isRouting) =>
        LocalCredentials.Of(Services, session, isRouting);

    public IDisposable CountConnection(string user)
    {
        try
        {
            return ConnectionQuota.Acquire(Services, user);
        }
        catch (BrokerException error)
        {
            throw Convert(error);
        }
    }

    public bool Allows(GatewayCaller caller, AclResourceType type, string name, AclOperation operation) =>
        Services.Options.Authorization.Mode != AuthorizationMode.Enforce
        || (Services.Metadata.HasCaughtUp && AccessOf(caller, "").Allows(type, name, operation));

    public bool AllowsAny(GatewayCaller caller, AclResourceType type, AclOperation operation) =>
        Services.Options.Authorization.Mode != AuthorizationMode.Enforce
        || Security.AllowsAny(caller.Session.User, caller.Address.ToString(), type, operation);

    public void Authorize(GatewayCaller caller, string action, AclResourceType type, string name, AclOperation operation)
    {
        if (Services.Options.Authorization.Mode == AuthorizationMode.Off)
        {
            return;
        }

        var check = new AccessCheck(Services, caller.Session.User, caller.Address, action);
        var refusal = type == AclResourceType.Channel
            ? ChannelAccess.Refuse(check, ChannelKey.Of(ChannelKind.Channel, name), operation)
            : check.Access.Refuse(type, name, operation);
        if (refusal is not null)
        {
            throw Convert(refusal);
        }
    }

    private Authorizer AccessOf(GatewayCaller caller, string action) => new AccessCheck(Services, caller.Session.User, caller.Address, action).Access;

    private static ClusterLogException Convert(BrokerException error) =>
        new(error.Code, error.Message) { RetryAfter = TimeSpan.FromMilliseconds(error.RetryAfterMs) };
}
