using ClusterLog.Protocol.Redrives;
using ClusterLog.Replication.Foundation;
using ClusterLog.Storage.Foundation;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;

namespace ClusterLog.Broker.Foundation.Options;

/// <summary>
/// Everything that an operator sets for one broker. Each option says its unit, default and bounds, and whether it is
/// the cluster's (the same on every broker) or the node's. Checked whole by <see cref="Hosting.BrokerOptionsValidator"/>;
/// not changed after the broker has started.
/// </summary>
internal sealed class BrokerOptions
{
    /// <summary>The node's id, 1 to 65,535; no default: it must be a member of <see cref="Cluster"/>.</summary>
    public int BrokerId { get; set; }

    /// <summary>
    /// The cluster's name, 1 to 64 of A-Z a-z 0-9 . _ -; default "clusterlog". Brokers of other names are refused, and
    /// a data directory keeps the name for ever.
    /// </summary>
    public string ClusterName { get; set; } = "clusterlog";

    /// <summary>
    /// The cluster's first members, this broker among them; no default; 1 to 63 of them. Empty on a broker that joins
    /// a cluster; see <see cref="ChooseEntry"/>.
    /// </summary>
    public IReadOnlyList<PeerAddress> Cluster { get; set; } = [];

    /// <summary>Where to reach brokers that have moved and cannot register that yet. Default: none.</summary>
    public IReadOnlyList<PeerAddress> PeerAddresses { get; set; } = [];

    /// <summary>
    /// Where the peer listeners of any members of a cluster are, for the node to join it; default none; up to 63. Once it
    /// has joined it needs them only to find the others again after all of them have moved. A first member needs none.
    /// </summary>
    public IReadOnlyList<ListenAddress> Join { get; set; } = [];

    /// <summary>
    /// What a broker must know to join, the cluster's; 16 to 512 characters; default "": nobody can join. A secret: best
    /// not given on a command line, and never logged.
    /// </summary>
    public string JoinToken { get; set; } = string.Empty;

    /// <summary>Where the node listens for clients; default 127.0.0.1:9400, which no other machine reaches.</summary>
    public ListenAddress ClientListen { get; set; } = new("127.0.0.1", 9400);

    /// <summary>Where the node listens for other brokers; default 127.0.0.1:9401.</summary>
    public ListenAddress PeerListen { get; set; } = new("127.0.0.1", 9401);

    /// <summary>Where the node serves health and metrics over HTTP; default 127.0.0.1:9402.</summary>
    public ListenAddress HttpListen { get; set; } = new("127.0.0.1", 9402);

    /// <summary>
    /// Where clients are told to reach this node; default: <see cref="ClientListen"/>. Needed when that binds every
    /// interface, and behind a proxy or NAT.
    /// </summary>
    public ListenAddress? ClientAdvertised { get; set; }

    /// <summary>
    /// Where other brokers are told to reach this one. Default: a founder's entry in <see cref="Cluster"/>, and
    /// otherwise <see cref="PeerListen"/>.
    /// </summary>
    public ListenAddress? PeerAdvertised { get; set; }

    /// <summary>The peer address, unless a founder has moved to <see cref="NewPeerAddress"/>.</summary>
    internal ListenAddress ListedPeerAddress =>
        Cluster.FirstOrDefault(one => one.BrokerId == BrokerId)?.ToListenAddress() ?? PeerAdvertised ?? PeerListen;

    /// <summary>
    /// <see cref="PeerAdvertised"/>, if a founder can have moved there. Founders of earlier releases ignored the
    /// setting, so it may be a leftover from an example or from another broker's file.
    /// </summary>
    internal ListenAddress? NewPeerAddress =>
        PeerAdvertised is { IsAnyAddress: false } address && Cluster.All(one => one.ToListenAddress() != address)
            ? address
            : null;

    /// <summary>
    /// What the node shares its fate with, such as a rack or a zone: up to 512 characters; default "", which says nothing.
    /// Replicas are spread over different ones.
    /// </summary>
    public string Rack { get; set; } = string.Empty;

    /// <summary>
    /// The node's data directory, made if absent, or several, separated by commas, one for each disk; default "./data". They
    /// belong to one broker of one cluster. None may be another, or in another.
    /// </summary>
    public string DataDirectory { get; set; } = "./data";

    /// <summary>The same, one by one.</summary>
    public IReadOnlyList<string> DataDirectories =>
        DataDirectory.Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries);

    /// <summary>The node's single-threaded loops over groups, 1 to 64; default: as many as cores, at most 4.</summary>
    public int Shards { get; set; } = Math.Clamp(Environment.ProcessorCount, 1, 4);

    /// <summary>
    /// How long a graceful stop may take to hand leadership over and drain, 0 s to 10 min; default 30 s; the node's.
    /// After it the broker closes what is left: nothing acknowledged depends on it.
    /// </summary>
    public TimeSpan ShutdownTimeout { get; set; } = TimeSpan.FromSeconds(30);

    /// <summary>An fsync, GC pause or shard turn that takes this long is counted and logged; default 100 ms, from 1 ms to 1 min.</summary>
    public TimeSpan StallThreshold { get; set; } = TimeSpan.FromMilliseconds(100);

    public TlsSettings Tls { get; } = new();

    public LimitOptions Limits { get; } = new();

    public TopicOptions Topics { get; } = new();

    public AuditOptions Audit { get; } = new();

    public AuthorizationOptions Authorization { get; } = new();

    public RaftTimingOptions Raft { get; } = new();

    public StorageSettings Storage { get; } = new();

    public EncryptionOptions Encryption { get; } = new();

    public CompactionOptions Compaction { get; } = new();

    public ReplicationOptions Replication { get; } = new();

    public UpgradeOptions Upgrade { get; } = new();

    public GroupOptions Groups { get; } = new();

    public AuthenticationOptions Authentication { get; } = new();

    public KafkaOptions Kafka { get; } = new();

    public ExternalOptions External { get; } = new();

    public TieredStorageOptions TieredStorage { get; } = new();

    public BackupOptions Backup { get; } = new();

    public AmqpSettings Amqp { get; } = new();

    public AwsSettings Aws { get; } = new();

    public GatewayListenerOptions SchemaRegistry { get; } = new();

    public GatewayListenerOptions Redis { get; } = new() { ConnectionsMax = 10_000 };

    public PubSubSettings PubSub { get; } = new();

    public GatewaySettings Gateways { get; } = new();

    public PushSettings Push { get; } = new();

    public LinkSettings Links { get; } = new();

    public WebSettings Web { get; } = new();

    /// <summary>The highest feature level to register with; tests keep a cluster below one. Not a setting.</summary>
    internal int FeatureLevelMax { get; set; } = int.MaxValue;

    /// <summary>Lets the hosting process add middleware and routes, which health checks and metrics bypass. Not a setting.</summary>
    internal Action<WebApplication>? MapHttp { get; set; }

    /// <summary>Lets the hosting process add services, such as middleware, to the HTTP listener. Not a setting.</summary>
    internal Action<IServiceCollection>? AddHttpServices { get; set; }

    /// <summary>
    /// Runs a redrive job with the client library. Without it, clients redrive themselves. Not a setting.
    /// </summary>
    internal Func<RedriveRun, Task>? RunRedrive { get; set; }

    /// <summary>
    /// Creates the link engine. Its types belong to a higher layer, so set it with
    /// <see cref="Services.LinkHost.AddTo"/>. Without it, links are refused. Not a setting.
    /// </summary>
    internal Delegate? CreateLinkEngine { get; set; }

    /// <summary>Lists the settings without secrets. Only the hosting process knows them all. Not a setting.</summary>
    internal Func<IReadOnlyList<Protocol.Reports.BrokerSetting>>? ListSettings { get; set; }

    /// <summary>
    /// Where <see cref="Cluster"/> and <see cref="Join"/> are both given, a broker that is none of the first members joins.
    /// So one configuration serves every broker that there is and that will come.
    /// </summary>
    /// <returns>Whether <see cref="Cluster"/> was left out for that.</returns>
    public bool ChooseEntry()
    {
        var joins = Join.Count > 0 && Cluster.Count > 0 && Cluster.All(member => member.BrokerId != BrokerId);
        if (joins)
        {
            Cluster = [];
        }

        return joins;
    }
}
