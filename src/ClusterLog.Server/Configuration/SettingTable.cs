using ClusterLog.Broker.Foundation.Options;
using ClusterLog.Protocol.Text;
using ClusterLog.Replication.Foundation;

namespace ClusterLog.Server.Configuration;

/// <summary>Every setting there is, in the order in which help and documents list them.</summary>
internal static partial class SettingTable
{
    /// <summary>What every environment variable of ours begins with.</summary>
    public const string VariablePrefix = "CLUSTERLOG__";

    private static readonly Lazy<IReadOnlyList<Setting>> AllSettings =
        new(() => [.. Identity(), .. Telemetry(), .. Limits(), .. Topics(), .. Raft(), .. Storage(), .. Compaction(), .. Replication(), .. Groups(),
            .. AuditSettings.All(), .. TlsSettingTable.All(), .. AuthenticationSettings.All(), .. EncryptionSettings.All(), .. WebSettingTable.All(),
            .. TieredStorageSettings.All(), .. BackupSettings.All(),
            .. KafkaSettings.All(), .. ExternalSettings.All(), .. GatewaySettingTable.All()]);

    public static IReadOnlyList<Setting> All => AllSettings.Value;

    /// <summary>Finds a setting by its path, whatever the case.</summary>
    public static Setting? Find(string path) =>
        All.FirstOrDefault(setting => setting.Path.Equals(path, StringComparison.OrdinalIgnoreCase));

    private static IEnumerable<Setting> Identity() =>
    [
        Setting.Number(
            "BrokerId", "--broker-id", "Unique broker id. Must be listed in Cluster unless the broker uses Join.",
            o => o.BrokerId, (o, v) => o.BrokerId = v) with { IsRequired = true },
        Setting.Text("ClusterName", "--cluster-name", "Cluster name. Cannot be changed.",
            o => o.ClusterName, (o, v) => o.ClusterName = v),
        Members("Cluster", "--cluster", "Ids and peer addresses of the founding brokers, identical on every broker.",
            o => o.Cluster, (o, v) => o.Cluster = v) with
        {
            IsRequired = true,
            DefaultText = "none, required without Join",
        },
        Members("PeerAddresses", null, "Replaces brokers' registered peer addresses. Set it when all move at once.",
            o => o.PeerAddresses, (o, v) => o.PeerAddresses = v) with { DefaultText = "none" },
        JoinAddresses() with { DefaultText = "none" },
        Setting.Text("JoinToken", null,
            "Shared secret required to join. Set it in the file or environment. Empty disables joining.",
            o => o.JoinToken, (o, v) => o.JoinToken = v) with
        {
            Form = "a string",
            IsSecret = true,
        },
        Setting.Address("ClientListen", "--client-listen", "Listen address for clients.",
            o => o.ClientListen, (o, v) => o.ClientListen = v),
        Setting.Address("PeerListen", "--peer-listen", "Listen address for other brokers.",
            o => o.PeerListen, (o, v) => o.PeerListen = v),
        Setting.Address("HttpListen", "--http-listen", "Listen address for health checks and metrics.",
            o => o.HttpListen, (o, v) => o.HttpListen = v).Normalized(text => AddressParser.WithoutScheme(text, "http://")),
        Setting.Address("ClientAdvertised", "--client-advertise", "Address advertised to clients.",
            o => o.ClientAdvertised, (o, v) => o.ClientAdvertised = v) with { DefaultText = "ClientListen" },
        Setting.Address(
            "PeerAdvertised", "--peer-advertise",
            "Address advertised to other brokers. A founder's default is its entry in Cluster.",
            o => o.PeerAdvertised, (o, v) => o.PeerAdvertised = v) with { DefaultText = "PeerListen" },
        Setting.Text("Rack", "--rack", "Failure domain, such as a rack or zone. Replicas are spread across racks.",
            o => o.Rack, (o, v) => o.Rack = v) with { Form = "a string" },
        Setting.Text("DataDirectory", "--data-dir", "Data directories, one per disk. Created if missing.",
            o => o.DataDirectory, (o, v) => o.DataDirectory = v).Normalized(ExpandPaths) with
        {
            Form = "a path, or several separated by commas",
        },
        Setting.Number("Shards", null, "Number of single-threaded event loops that run partitions.",
            o => o.Shards, (o, v) => o.Shards = v) with { DefaultText = "cores, at most 4" },
        Setting.Time("StallThreshold", null, "An fsync, GC pause or shard turn that takes this long is counted and logged.",
            o => o.StallThreshold, (o, v) => o.StallThreshold = v),
        Setting.Time("ShutdownTimeout", "--shutdown-timeout", "Time limit for a graceful shutdown.",
            o => o.ShutdownTimeout, (o, v) => o.ShutdownTimeout = v),
    ];

    private static string ExpandPaths(string paths) =>
        string.Join(',', paths.Split(',', StringSplitOptions.TrimEntries).Select(HomePath.Expand));

    private static Setting Members(
        string path,
        string? flag,
        string description,
        Func<BrokerOptions, IReadOnlyList<PeerAddress>> get,
        Action<BrokerOptions, IReadOnlyList<PeerAddress>> set) => new(
        path,
        flag,
        description,
        "members as " + PeerAddress.Form + ", separated by commas",
        options => string.Join(",", get(options.Broker)),
        (options, text) =>
        {
            var members = new List<PeerAddress>();
            foreach (var part in text.Split(
                ',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries))
            {
                if (!PeerAddress.TryParse(part, out var member))
                {
                    return false;
                }

                members.Add(member);
            }

            set(options.Broker, members);
            return true;
        });

    private static Setting JoinAddresses() => new(
        "Join",
        "--join",
        "Peer addresses through which a broker not listed in Cluster joins.",
        "addresses as HOST:PORT, separated by commas",
        options => string.Join(",", options.Broker.Join),
        (options, text) =>
        {
            var addresses = new List<ListenAddress>();
            foreach (var part in text.Split(
                ',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries))
            {
                if (!ListenAddress.TryParse(part, out var address))
                {
                    return false;
                }

                addresses.Add(address);
            }

            options.Broker.Join = addresses;
            return true;
        });

    private static IEnumerable<Setting> Topics() =>
    [
        Setting.Number("Topics.PartitionsDefault", null, "Default partition count of a new topic.",
            o => o.Topics.PartitionsDefault, (o, v) => o.Topics.PartitionsDefault = v),
        Setting.Number("Topics.ReplicasDefault", null, "Default replica count of a new topic.",
            o => o.Topics.ReplicasDefault, (o, v) => o.Topics.ReplicasDefault = v),
        Setting.Number("Topics.TopicsMax", null, "Maximum number of topics. Further creates fail with TooManyTopics.",
            o => o.Topics.TopicsMax, (o, v) => o.Topics.TopicsMax = v),
        Setting.Number("Topics.PartitionsPerTopicMax", null,
            "Maximum partitions per topic. More fail with InvalidPartitionCount.",
            o => o.Topics.PartitionsPerTopicMax, (o, v) => o.Topics.PartitionsPerTopicMax = v),
        Setting.Number("Topics.ReplicasPerBrokerMax", null,
            "Maximum partition replicas on one broker. Creates and manual moves beyond it fail with TooManyTopics.",
            o => o.Topics.ReplicasPerBrokerMax, (o, v) => o.Topics.ReplicasPerBrokerMax = v),
        Setting.Time("Topics.CreateTimeout", null, "Default timeout for creating a topic.",
            o => o.Topics.CreateTimeout, (o, v) => o.Topics.CreateTimeout = v),
    ];

    private static IEnumerable<Setting> Raft() =>
    [
        Setting.Time("Raft.TickInterval", null, "Duration of one Raft tick.",
            o => o.Raft.TickInterval, (o, v) => o.Raft.TickInterval = v),
        Setting.Number("Raft.ElectionTicks", null, "Election timeout in ticks, randomized up to twice this value.",
            o => o.Raft.ElectionTicks, (o, v) => o.Raft.ElectionTicks = v),
        Setting.Number("Raft.HeartbeatTicks", null, "Heartbeat interval in ticks.",
            o => o.Raft.HeartbeatTicks, (o, v) => o.Raft.HeartbeatTicks = v),
        Setting.SmallBytes("Raft.AppendBytesMax", "Maximum entry bytes per append message.",
            o => o.Raft.AppendBytesMax, (o, v) => o.Raft.AppendBytesMax = v),
        Setting.SmallBytes("Raft.InflightBytesMax", "Maximum in-flight entry bytes per follower.",
            o => o.Raft.InflightBytesMax, (o, v) => o.Raft.InflightBytesMax = v),
        Setting.Number("Raft.InflightMessagesMax", null, "Maximum in-flight append messages per follower.",
            o => o.Raft.InflightMessagesMax, (o, v) => o.Raft.InflightMessagesMax = v),
        Setting.Bytes("Raft.UncommittedBytesMax",
            "Maximum uncommitted bytes per partition. Further writes fail with TooManyRequests.",
            o => o.Raft.UncommittedBytesMax, (o, v) => o.Raft.UncommittedBytesMax = v),
    ];

    private static IEnumerable<Setting> Storage() =>
    [
        Setting.Bytes("Storage.WalFileBytes", "Size of each write-ahead log (WAL) file.",
            o => o.Storage.WalFileBytes, (o, v) => o.Storage.WalFileBytes = v),
        Setting.Number("Storage.WalSpareFilesMax", null, "WAL files kept for reuse. More are kept under load.",
            o => o.Storage.WalSpareFilesMax, (o, v) => o.Storage.WalSpareFilesMax = v),
        Setting.Choice("Storage.WalSync", null, "How WAL writes are made durable.",
            o => o.Broker.Storage.WalSync, (o, v) => o.Broker.Storage.WalSync = v),
        Setting.SmallBytes(
            "Storage.UnsyncedBytesMax", "Maximum bytes awaiting fsync for topics with durability=memory.",
            o => o.Storage.UnsyncedBytesMax, (o, v) => o.Storage.UnsyncedBytesMax = v),
        Setting.Time("Storage.UnsyncedTimeMax", null, "Maximum fsync delay for topics with durability=memory.",
            o => o.Storage.UnsyncedTimeMax, (o, v) => o.Storage.UnsyncedTimeMax = v),
        Setting.Bytes("Storage.SegmentBytesMax", "Size at which a new segment starts.",
            o => o.Storage.SegmentBytesMax, (o, v) => o.Storage.SegmentBytesMax = v),
        Setting.Number("Storage.SegmentFilesOpenMax", null, "Maximum idle segments kept open.",
            o => o.Storage.SegmentFilesOpenMax, (o, v) => o.Storage.SegmentFilesOpenMax = v),
        Setting.SmallBytes(
            "Storage.SegmentFlushBytes",
            "Committed bytes per partition that trigger a segment flush; 8 times this for records kept in the WAL.",
            o => o.Storage.SegmentFlushBytes, (o, v) => o.Storage.SegmentFlushBytes = v),
        Setting.Time("Storage.SegmentFlushInterval", null,
            "Age at which committed entries are flushed to a segment, for up to 128 partitions per second and shard.",
            o => o.Storage.SegmentFlushInterval, (o, v) => o.Storage.SegmentFlushInterval = v),
        Setting.Bytes("Storage.TailBytesMax", "Memory for caching the newest records of all partitions.",
            o => o.Storage.TailBytesMax, (o, v) => o.Storage.TailBytesMax = v),
        Setting.Bytes(
            "Storage.MinFreeBytes", "Free disk space below which records are refused; a reserve for freeing space.",
            o => o.Storage.MinFreeBytes, (o, v) => o.Storage.MinFreeBytes = v),
        Setting.Bytes(
            "Storage.ScrubBytesPerSecond", "Read rate of the background scrub that detects corruption. 0 disables it.",
            o => o.Storage.ScrubBytesPerSecond, (o, v) => o.Storage.ScrubBytesPerSecond = v),
        Setting.Time("Storage.ScrubInterval", null, "Minimum time between the starts of two scrubs.",
            o => o.Storage.ScrubInterval, (o, v) => o.Storage.ScrubInterval = v),
        Setting.Bytes(
            "Storage.DamagedBytesMax", "Maximum bytes of corrupt files kept in `damaged/`. The oldest are deleted first.",
            o => o.Storage.DamagedBytesMax, (o, v) => o.Storage.DamagedBytesMax = v),
        Setting.Number("Storage.DamagedFilesMax", null, "Maximum number of files kept in `damaged/`.",
            o => o.Storage.DamagedFilesMax, (o, v) => o.Storage.DamagedFilesMax = v),
        Setting.Bytes("Storage.CheckpointBytes", "Bytes that a partition applies between checkpoints.",
            o => o.Storage.CheckpointBytes, (o, v) => o.Storage.CheckpointBytes = v),
        Setting.Number("Storage.CheckpointEntries", null, "Entries that a partition applies between checkpoints.",
            o => o.Storage.CheckpointEntries, (o, v) => o.Storage.CheckpointEntries = v),
    ];

    private static IEnumerable<Setting> Compaction() =>
    [
        Setting.Time("Compaction.Interval", null,
            "Interval between checks for partitions to compact. Also applies to cleanup=acked.",
            o => o.Compaction.Interval, (o, v) => o.Compaction.Interval = v),
        Setting.Number("Compaction.DirtyPercentMin", null,
            "Percentage of a partition's closed segments that must be new to trigger compaction.",
            o => o.Compaction.DirtyPercentMin, (o, v) => o.Compaction.DirtyPercentMin = v),
        Setting.Time("Compaction.SegmentAgeMax", null,
            "Age at which the active segment is compacted if it makes up DirtyPercentMin of its partition. Smaller "
            + "ones wait longer.",
            o => o.Compaction.SegmentAgeMax, (o, v) => o.Compaction.SegmentAgeMax = v),
        Setting.Bytes(
            "Compaction.BytesPerSecond", "Maximum read and write rate of compaction. Also applies to cleanup=acked.",
            o => o.Compaction.BytesPerSecond, (o, v) => o.Compaction.BytesPerSecond = v),
        Setting.Bytes("Compaction.MapBytesMax", "Memory for the key map of a compaction run, about 30 bytes per key.",
            o => o.Compaction.MapBytesMax, (o, v) => o.Compaction.MapBytesMax = v),
        Setting.Bytes("Compaction.IndexMemoryBytes", "Memory for the newest part of the key index.",
            o => o.Compaction.IndexMemoryBytes, (o, v) => o.Compaction.IndexMemoryBytes = v),
        Setting.Time("Compaction.IndexCheckpointInterval", null,
            "Interval between checkpoints of a changing key index.",
            o => o.Compaction.IndexCheckpointInterval, (o, v) => o.Compaction.IndexCheckpointInterval = v),
    ];

    private static IEnumerable<Setting> Replication() =>
    [
        Setting.Bytes("Replication.CatchUpBytesPerSecondMax",
            "Maximum disk read rate per broker for filling new replicas. 0 means unlimited.",
            o => o.Replication.CatchUpBytesPerSecondMax, (o, v) => o.Replication.CatchUpBytesPerSecondMax = v),
        Setting.Number("Replication.MovesMax", null, "Maximum concurrent automatic partition moves.",
            o => o.Replication.MovesMax, (o, v) => o.Replication.MovesMax = v),
        Setting.Time("Replication.ReplaceAfter", null,
            "Time after which an unreachable broker's replicas are rebuilt elsewhere. 0 means never.",
            o => o.Replication.ReplaceAfter, (o, v) => o.Replication.ReplaceAfter = v),
        Setting.Flag("Replication.AutoBalance",
            "Move replicas to new or returned brokers, and away from filling disks.",
            o => o.Replication.AutoBalance, (o, v) => o.Replication.AutoBalance = v),
        Setting.Time("Replication.BalanceAfter", null,
            "How long the same brokers must have been up before automatic balancing moves replicas.",
            o => o.Replication.BalanceAfter, (o, v) => o.Replication.BalanceAfter = v),
        Setting.Number("Replication.DiskPercentMax", null,
            "Disk usage above which automatic balancing moves replicas away. Targets stay 10 points lower.",
            o => o.Replication.DiskPercentMax, (o, v) => o.Replication.DiskPercentMax = v),
        Setting.Time("Replication.CompareInterval", null,
            "How often this broker compares its replicas with the others. 0 means never.",
            o => o.Replication.CompareInterval, (o, v) => o.Replication.CompareInterval = v),
        Setting.Time("Replication.ProbeInterval", null,
            "How often this broker checks the others' advertised client addresses. 0 means never.",
            o => o.Replication.ProbeInterval, (o, v) => o.Replication.ProbeInterval = v),
        Setting.Flag("Upgrade.Hold",
            "Keep the cluster's feature level until 'clusterlog cluster upgrade finalize'.",
            o => o.Upgrade.Hold, (o, v) => o.Upgrade.Hold = v),
    ];
}
