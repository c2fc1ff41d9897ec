using System.Globalization;

namespace ClusterLog.Chaos.Brokers;

/// <summary>How a broker is started: the server over a disk that loses at kill -9 what was not synced.</summary>
internal static class BrokerCommand
{
    private const string Name = "ClusterLog.PowerLoss";

    // Small files and messages and short times, so that rolls, segments, checkpoints and their ends happen all the time, and a
    // follower that lacks something gets it piece by piece.
    private static readonly string[] Settings =
    [
        "Raft.AppendBytesMax=4 KiB",
        "Storage.SegmentFlushBytes=128 KiB",
        "Storage.SegmentFlushInterval=500 ms",
        "Storage.CheckpointEntries=2000",
        "Storage.ScrubInterval=10 s",
    ];

    private static readonly string[] SmallSizes =
    [
        "Limits.FrameBytesMax=1 MiB",
        "Limits.RecordBytesMax=512 KiB",
        "Storage.WalFileBytes=4 MiB",
        "Storage.SegmentBytesMax=2 MiB",
    ];

    // Acknowledged messages are deleted by the segment.
    private static readonly string[] LargeSizes = ["Storage.SegmentBytesMax=64 MiB"];

    // Short enough for moves to begin during a storm. The brokers share the host's disk, however full that is.
    private static readonly string[] Balancing =
        ["Replication.AutoBalance=true", "Replication.BalanceAfter=1 s", "Replication.DiskPercentMax=99"];

    // Of what was not synced, this share reaches the disk all the same: nothing, or some of it, whole or torn.
    private static readonly string[] Reaching = ["0", "0.1", "0.5"];

    /// <summary>The program, which is built beside this one.</summary>
    public static string Program { get; } = BuiltBeside(Name, $"{Name}.dll");

    public static string Server { get; } = Path.Combine(Path.GetDirectoryName(Program)!, "clusterlog-server.dll");

    /// <summary>A file in another project's build of the same configuration.</summary>
    /// <param name="project">Its folder, relative to chaos-tests.</param>
    public static string BuiltBeside(string project, string file) => Path.GetFullPath(Path.Combine(
        AppContext.BaseDirectory,
        "../../../..",
        project,
        Path.GetRelativePath(Path.Combine(AppContext.BaseDirectory, "../../.."), AppContext.BaseDirectory),
        file));

    /// <param name="verb">What comes before the settings, such as <c>run</c>.</param>
    /// <param name="place">Whose.</param>
    /// <param name="wayIn">How it finds the others: <c>Cluster=…</c> or <c>Join=…</c>.</param>
    /// <param name="cluster">The run's.</param>
    public static IEnumerable<string> Arguments(string verb, BrokerPlace place, string wayIn, ClusterSettings cluster)
    {
        yield return "dotnet";
        yield return cluster.Program ?? (cluster.IsReal ? Server : Program);
        foreach (var word in verb.Split(' '))
        {
            yield return word;
        }

        string[] own =
        [
            $"BrokerId={place.Id}",
            $"Rack=rack-{place.Id}",
            $"ClientListen={place.Client}",
            $"ClientAdvertised={place.ClientDoor}",
            $"PeerListen={place.Peer}",
            $"PeerAdvertised={place.PeerDoor}",
            $"HttpListen={place.Http}",
            $"DataDirectory={place.Data}",
            wayIn,
            .. cluster.HasRedis ? [$"Redis.Listen={place.Redis}"] : Array.Empty<string>(),
            .. cluster.HasKafka ? [$"Kafka.Listen={place.Kafka}", $"Kafka.Advertised={place.KafkaProxy}"] : Array.Empty<string>(),
            .. cluster.HasPubSub ? [$"PubSub.Listen={place.PubSub}"] : Array.Empty<string>(),
            .. cluster.HasGateways ? [$"Amqp.Listen={place.Amqp}", $"Aws.Listen={place.Aws}"] : Array.Empty<string>(),
            .. cluster.HasLargeMessages ? LargeSizes : cluster.IsReal ? [] : SmallSizes,
            .. cluster.LogsElections ? ["Log.Level=debug"] : Array.Empty<string>(),
            .. cluster.AutoBalances ? Balancing : [],
            .. cluster.Security.BrokerSettings,
            .. !cluster.IsReal && HoldsWal(place, cluster.Seed) ? ["Storage.WalSync=Fdatasync"] : Array.Empty<string>(),
        ];
        var all = own.Concat(cluster.IsReal ? [] : Settings).Concat(cluster.Overrides);
        foreach (var setting in all.Reverse().DistinctBy(static setting => setting.Split('=')[0]).Reverse())
        {
            yield return "--set";
            yield return setting;
        }
    }

    public static IReadOnlyDictionary<string, string> Environment(BrokerPlace place, int seed) => new Dictionary<string, string>
    {
        ["CLUSTERLOG__JoinToken"] = "a-token-that-is-no-secret",
        ["POWER_LOSS_SEED"] = unchecked((seed * 10) + place.Id).ToString(CultureInfo.InvariantCulture),
        ["POWER_LOSS_REACHING"] = Reaching[(place.Id - 1) % Reaching.Length],
        ["POWER_LOSS_WAL"] = HoldsWal(place, seed) ? "held" : "lasting",
        ["POWER_LOSS_CONTROL"] = place.DiskControl,
        ["POWER_LOSS_CLOCK"] = place.ClockControl,
    };

    // Half of them write their log through the page cache, and sync it: some runs have none of these, some no others.
    private static bool HoldsWal(BrokerPlace place, int seed) => ((seed >> place.Id) & 1) == 1;
}
