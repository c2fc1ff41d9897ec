using ClusterLog.Protocol.Redrives;
using ClusterLog.Replication.Foundation;
using ClusterLog.Storage.Foundation;

namespace ClusterLog.Broker.Foundation.Options;

/// <summary>
/// The settings that the log service reads. Each has a <see cref="SettingAttribute"/>. The host adds those of its
/// listeners and validates them all. They do not change after the broker has started.
/// </summary>
internal abstract class CoreOptions
{
    [Setting("Unique broker id. Must be listed in Cluster unless the broker uses Join.",
        Flag = "--broker-id", IsRequired = true)]
    public int BrokerId { get; set; }

    /// <summary>Brokers with another name are refused, and a data directory keeps the name.</summary>
    [Setting("Cluster name. Cannot be changed.", Flag = "--cluster-name")]
    public string ClusterName { get; set; } = "clusterlog";

    [Setting("Ids and peer addresses of the founding brokers, identical on every broker.",
        Flag = "--cluster", IsRequired = true, DefaultText = "none, required without Join")]
    public IReadOnlyList<PeerAddress> Cluster { get; set; } = [];

    [Setting("Replaces brokers' registered peer addresses. Set it when all move at once.", DefaultText = "none")]
    public IReadOnlyList<PeerAddress> PeerAddresses { get; set; } = [];

    /// <summary>After joining, they are needed only to find the others when all of them have moved.</summary>
    [Setting("Peer addresses through which a broker not listed in Cluster joins.",
        Flag = "--join", DefaultText = "none")]
    public IReadOnlyList<ListenAddress> Join { get; set; } = [];

    [Setting("Shared secret required to join. Set it in the file or environment. Empty disables joining.",
        IsSecret = true)]
    public string JoinToken { get; set; } = string.Empty;

    [Setting("Listen address for clients.", Flag = "--client-listen")]
    public ListenAddress ClientListen { get; set; } = new("127.0.0.1", 9400);

    [Setting("Listen address for other brokers.", Flag = "--peer-listen")]
    public ListenAddress PeerListen { get; set; } = new("127.0.0.1", 9401);

    [Setting("Listen address for health checks and metrics.", Flag = "--http-listen", Text = TextRewrite.HttpAddress)]
    public ListenAddress HttpListen { get; set; } = new("127.0.0.1", 9402);

    /// <summary>Needed if the listener binds every interface, and behind a proxy or NAT.</summary>
    [Setting("Address advertised to clients.", Flag = "--client-advertise", DefaultText = "ClientListen")]
    public ListenAddress? ClientAdvertised { get; set; }

    [Setting("Address advertised to other brokers. A founder's default is its entry in Cluster.",
        Flag = "--peer-advertise", DefaultText = "PeerListen")]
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

    [Setting("Failure domain, such as a rack or zone. Replicas are spread across racks.", Flag = "--rack")]
    public string Rack { get; set; } = string.Empty;

    [Setting("Data directories, one per disk. Created if missing.",
        Flag = "--data-dir", Text = TextRewrite.Paths, Form = "a path, or several separated by commas")]
    public string DataDirectory { get; set; } = "./data";

    /// <summary>The same, one by one.</summary>
    public IReadOnlyList<string> DataDirectories =>
        DataDirectory.Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries);

    [Setting("Number of single-threaded event loops that run partitions.",
        Min = "1", Max = "64", DefaultText = "cores, at most 16")]
    public int Shards { get; set; } = Math.Clamp(Environment.ProcessorCount, 1, 16);

    /// <summary>The broker then closes what is left. Nothing acknowledged depends on it.</summary>
    [Setting("Time limit for a graceful shutdown.", Min = "0 s", Max = "10 min", Flag = "--shutdown-timeout")]
    public TimeSpan ShutdownTimeout { get; set; } = TimeSpan.FromSeconds(30);

    [Setting("An fsync, GC pause or shard turn that takes this long is counted and logged.",
        Min = "1 ms", Max = "1 min")]
    public TimeSpan StallThreshold { get; set; } = TimeSpan.FromMilliseconds(100);

    public LimitOptions Limits { get; } = new();

    public TopicOptions Topics { get; } = new();

    public RaftTimingOptions Raft { get; } = new();

    public StorageSettings Storage { get; } = new();

    public CompactionOptions Compaction { get; } = new();

    public ReplicationOptions Replication { get; } = new();

    public UpgradeOptions Upgrade { get; } = new();

    public GroupOptions Groups { get; } = new();

    public AuthorizationOptions Authorization { get; } = new();

    public AuditOptions Audit { get; } = new();

    public PushSettings Push { get; } = new();

    public AuthenticationOptions Authentication { get; } = new();

    [Setting("Master key for encryption at rest, as written by keygen.",
        Of = "KeyFile", Flag = "--encryption-key-file", Text = TextRewrite.File)]
    [Setting("The master key being replaced. Needed for one start after KeyFile changes.",
        Of = "PreviousKeyFile", Text = TextRewrite.File)]
    public EncryptionOptions Encryption { get; } = new();

    public TieredStorageOptions TieredStorage { get; } = new();

    public BackupOptions Backup { get; } = new();

    [Setting("Listen address for Kafka clients. Set it on every broker.",
        Of = "Listen", Flag = "--kafka-listen", DefaultText = "no listener")]
    public KafkaOptions Kafka { get; } = new();

    public LinkSettings Links { get; } = new();

    internal abstract TlsMode ClientTls { get; }

    internal abstract bool HasCertificateLogin { get; }

    /// <summary>The highest feature level to register with; tests keep a cluster below one. Not a setting.</summary>
    internal int FeatureLevelMax { get; set; } = int.MaxValue;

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

    /// <summary>Describes the listeners that lack TLS or access control. Not a setting.</summary>
    internal Func<IEnumerable<string>>? ListOpenListeners { get; set; }

    /// <summary>Reads the broker's latest log lines, without secrets or records. Not a setting.</summary>
    internal Func<string>? ReadRecentLog { get; set; }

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

    /// <summary>The record size that the front end behind a kind of catalog entry needs in a queue, or 0.</summary>
    internal abstract int QueueRecordBytesOf(string kind);
}
