using System.Net;
using ClusterLog.Client;
using ClusterLog.Protocol.Catalog;
using ClusterLog.Protocol.Links;
using ClusterLog.Protocol.Schemas;
using ClusterLog.Protocol.Security;
using ClusterLog.Protocol.Transports;

namespace ClusterLog.Gateways.Sessions;

/// <summary>The broker that hosts the gateways. Failures are <see cref="ClusterLogException"/>s. Thread safe.</summary>
internal interface ILocalBroker
{
    /// <summary>The advertised address of its client port.</summary>
    string ClientAddress { get; }

    /// <summary>Connects to the brokers with TLS and without a client certificate; null for plaintext.</summary>
    Dialer? Dialer { get; }

    /// <summary>The random id that the cluster got when it was founded.</summary>
    long ClusterId { get; }

    /// <summary>Whether its metadata has caught up since the start, and it is not stopping.</summary>
    bool IsServing { get; }

    /// <summary>The ids of this broker and of those that it is connected to.</summary>
    IReadOnlyList<int> LiveBrokers { get; }

    /// <summary>The version of its metadata. The lookups here read that metadata without a request, and without checking ACLs.</summary>
    long Version { get; }

    /// <summary>Whether the cluster was ever recovered from a lost majority, which can reuse offsets.</summary>
    bool WasRecovered { get; }

    /// <summary>Whether the feature level lets brokers run redrive jobs and forward AMQP dead letters.</summary>
    bool HasQueueModel { get; }

    /// <summary>Whether the feature level allows the arguments and attributes that older gateways reject.</summary>
    bool HasCompatibility { get; }

    /// <summary>Whether the feature level lets a transaction trim a partition.</summary>
    bool HasTransactionalTrims { get; }

    /// <summary>Whether the feature level allows AMQP policies with the keys of delayed retry.</summary>
    bool HasRetryPolicies { get; }

    /// <summary>The delivery limit of new AMQP quorum queues that declare none; null for no limit.</summary>
    int? DefaultDeliveryLimit { get; }

    CatalogSnapshot Catalog { get; }

    ILocalRoutes Routes { get; }

    IGatewayPeers Peers { get; }

    /// <summary>
    /// The cluster time, for the timestamps, delays and expiry times of records. This machine's clock may be wrong.
    /// </summary>
    TimeProvider Clock { get; }

    /// <summary>Why <see cref="Clock"/> is too uncertain for delays and expiry times; null if it is not.</summary>
    string? DeadlineRefusal { get; }

    /// <summary>
    /// Whether it can be expected to have every catalog update that has been answered. That rests on timeouts, so only
    /// <see cref="TrySyncAsync()"/> proves it.
    /// </summary>
    bool HasRecentCatalog { get; }

    /// <summary>False if the peer connection to a broker is down, or its client address does not answer.</summary>
    bool CanReach(int brokerId);

    /// <summary>Waits until its metadata has every change committed before the call. If false, it may lack queues and bindings.</summary>
    Task<bool> TrySyncAsync();

    /// <summary>The same with a timeout. Once the controller has been silent for that long, it fails at once.</summary>
    Task<bool> TrySyncAsync(TimeSpan timeout);

    /// <summary>Completes when <see cref="Version"/> exceeds <paramref name="version"/>.</summary>
    Task WaitForChangeAsync(long version, CancellationToken cancellationToken);

    /// <summary>Whether this broker and all others that answer have encryption at rest.</summary>
    Task<bool> EncryptsAtRestAsync(CancellationToken cancellationToken);

    /// <summary>
    /// Commits changes as the broker itself: without checking ACLs, and with no user as their writer.
    /// </summary>
    Task ChangeCatalogAsync(CatalogChange[] changes, CancellationToken cancellationToken);

    /// <summary>
    /// Deletes and audits the topic of an expiry entry whose time has passed, without checking ACLs again. Does nothing
    /// if the entry has changed. The caller authorizes one that is not <see cref="ExpiryEntry.IsAuthorized"/>.
    /// </summary>
    Task DeleteExpiredTopicAsync(CatalogEntry entry, CancellationToken cancellationToken);

    /// <summary>
    /// Returns the id of this broker's session, or 0 if it cannot open one now. Attachments and leases that name it are
    /// released when the cluster declares this broker dead.
    /// </summary>
    Task<long> OpenSessionAsync();

    /// <summary>Whether the cluster has ended a session of <see cref="OpenSessionAsync"/>.</summary>
    bool HasSessionEnded(long id);

    (Guid Id, int Partitions)? FindTopic(string name);

    /// <summary>The topics, except internal ones.</summary>
    IEnumerable<string> TopicNames { get; }

    /// <summary>The settings Topics.TopicsMax and Topics.ReplicasPerBrokerMax.</summary>
    (int Topics, int ReplicasPerBroker) TopicLimits { get; }

    /// <summary>Null for a topic that is missing or internal.</summary>
    LocalTopic? DescribeTopic(string name);

    /// <summary>For the metrics. Both names must come from a fixed set.</summary>
    void CountKinesisRequest(string action, string result);

    /// <summary>For the metrics.</summary>
    void AddKinesisSubscriptions(int change);

    /// <summary>For the metrics. The name must come from a fixed set.</summary>
    void CountRedisCommands(string command, int count);

    /// <inheritdoc cref="CountRedisCommands"/>
    void CountRedisError(string prefix);

    /// <summary>Whether the topic exists and checks keys or values against the schema registry.</summary>
    bool ValidatesSchemas(string topic);

    /// <summary>Whether the topic exists, and a link is still copying it.</summary>
    bool IsMirror(string topic);

    /// <summary>Why a mirror or a demoted topic refuses writes; null for other topics.</summary>
    string? DescribeReadOnly(string topic);

    /// <summary>Null unless the topic is a copy. For ids, use <see cref="LineageLookup.GetLineageAsync"/>.</summary>
    TopicLineage? LineageOf(string topic);

    /// <summary>A topic's max.record.bytes; null or -1 if it has none.</summary>
    long? MaxRecordBytesOf(string topic);

    /// <summary>The link of a mirror topic; null for other topics.</summary>
    string? MirrorLinkOf(string topic);

    /// <summary>
    /// Resolves a schema id from this broker's memory, with the caller's rights. Null if that does not succeed at once:
    /// then a native request decides, and reports and audits any failure.
    /// </summary>
    SubjectVersion? FindSchema(GatewayCaller caller, int id);

    /// <summary>Whether a resource with this name belongs to a tenant.</summary>
    bool HasTenant(string resource);

    /// <summary>The prefixes of the tenants that the caller belongs to or administers.</summary>
    IReadOnlyList<string> TenantPrefixesOf(GatewayCaller caller);

    /// <summary>A subscription's topic or pattern, and the metadata version that created it.</summary>
    (string Topic, long Version)? FindSubscription(string name);

    /// <summary>Whether a subscription dead-letters records that fail too often.</summary>
    bool HasFailureLimit(string subscription);

    /// <summary>Checks a password, or a token if <paramref name="user"/> is null. Failures count against <paramref name="address"/>.</summary>
    /// <returns>The user, and a function that turns false when the login is revoked or expires.</returns>
    Task<(string User, Func<bool> IsValid)> LogInAsync(IPAddress address, string? user, string secret, CancellationToken cancellationToken);

    /// <summary>Checks a client certificate. The session ends when the login is revoked or expires.</summary>
    Task<Session> LogInAsync(IPAddress address, CertificateLogin certificate, CancellationToken cancellationToken);

    /// <summary>Fails if the user has had too many failed logins from the address.</summary>
    void CheckThrottle(IPAddress address, string user);

    /// <summary>The user of an access key, if <paramref name="isProof"/> accepts its secret. Null for an unknown key.</summary>
    string? CheckAccessKey(IPAddress address, string keyId, Func<string, bool> isProof);

    bool HasAccessKey(string keyId);

    /// <summary>A session without a password. Null unless the user's account has existed since the metadata version <paramref name="since"/>.</summary>
    Session? ActAs(string user, long since);

    /// <summary>The login of a pooled client. Brokers do not count its connections in the user's quota.</summary>
    /// <param name="session">Whom the client acts for.</param>
    /// <param name="isRouting">Whether it is the client of <see cref="ClientLease.Routing"/>.</param>
    Credentials CredentialsOf(Session session, bool isRouting);

    /// <summary>Counts a caller's connection until the result is disposed. Fails if the user is at its quota.</summary>
    IDisposable CountConnection(string user);

    /// <summary>What the ACLs say; true unless they are enforced. Not audited.</summary>
    bool Allows(GatewayCaller caller, AclResourceType type, string name, AclOperation operation);

    /// <summary>Whether <see cref="Allows"/> is true for at least one name, which need not exist.</summary>
    bool AllowsAny(GatewayCaller caller, AclResourceType type, AclOperation operation);

    /// <summary>Audits a denial of <paramref name="action"/> and fails with AccessDenied, unless the ACLs allow it.</summary>
    void Authorize(GatewayCaller caller, string action, AclResourceType type, string name, AclOperation operation);
}
