using ClusterLog.Chaos.Swarm.Clients;
using ClusterLog.Chaos.Swarm.Drawing;
using ClusterLog.Chaos.Swarm.Ledgers;

namespace ClusterLog.Chaos.Swarm.Commands;

/// <summary>What operators do during a run.</summary>
internal static class CommandTable
{
    /// <summary>The one step that goes through Kafka's admin client instead of the CLI.</summary>
    public const string CreatePartitions = "CreatePartitions";

    /// <summary>A step whose value is the command line.</summary>
    public const string Inspect = "inspect";

    private const string CreateSnapshot = "snapshot create {topic}-s {queue}";
    private const string Move = "partition move {topic} 0 --to {brokers}";
    private const string PauseGroup = "group pause {group}";
    private const string ResumeGroup = "group resume {group}";

    // They change nothing, so that the ledger grants nothing for them.
    private static readonly string[] Inspections =
    [
        "topic list", "topic describe {topic}", "get {topic} native-0", "record list {topic} --limit 5",
        "record describe {topic}", "group list", "group describe {group}", "group export {group}", "transaction list",
        "transaction describe {topic}-native", "queue list", "queue count {queue}", "queue describe {queue}",
        "queue peek {queue}", "queue trace {queue} 0 5", "queue consumers {queue}", "queue pending {queue}",
        "subscription list", "subscription describe {queue}", "subscription peek {queue}",
        "subscription trace {queue} 0 5", "subscription consumers {queue}", "subscription pending {queue}", "dlq list",
        "dlq peek {queue}", "dlq jobs", "snapshot list", "kinesis list", "cluster status", "cluster upgrade status",
        "broker list", "partition moves", "connection list", "backup status", "link list", "encryption status",
    ];

    public static IReadOnlyList<Step> All { get; } =
    [
        new("topic grow", 0.3, Effect.Grows, "topic grow {topic} --partitions {double}"),
        new("topic grow again", 0.06, Effect.Grows, "topic grow {topic} --partitions {double}"),
        new("topic resize", 0.08, Effect.Resizes, "topic alter {topic} --partitions {more} --force"),
        new(CreatePartitions, 0.12, Effect.Resizes),
        new("topic alter", 0.2, Effect.AltersTopic, "topic alter {topic} --config {value}")
        {
            Values = Assignments(SettingFeatures.OfTopics),
        },
        new("topic trim", 0.06, Effect.Deletes, "topic trim {topic} --keep 20 --yes"),
        new("topic purge", 0.05, Effect.Deletes, "topic purge {topic} --yes"),
        new("apply", 0.06, Effect.None, "export --only topics,queues --prefix {topic}", "apply --file - --yes"),
        new("record cancel", 0.06, Effect.Cancels, "record cancel {topic} --partition {partition} --offset {offset}"),
        new(
            "record reschedule",
            0.15,
            Effect.Reschedules,
            "record reschedule {topic} --partition {partition} --offset {offset} --deliver-after 1s"),
        new("transaction abort", 0.06, Effect.None, "transaction abort {topic}-native --yes"),

        new("group pause", 0.08, Effect.None, PauseGroup) { Undo = ResumeGroup },
        new("group replay", 0.08, Effect.Replays, PauseGroup, "group reset {group} --topic {topic} --to earliest")
        {
            Undo = ResumeGroup,
        },
        new("group skip", 0.06, Effect.Skips, PauseGroup, "group reset {group} --topic {topic} --to latest")
        {
            Undo = ResumeGroup,
        },

        new("subscription pause", 0.06, Effect.None, "subscription pause {queue}")
        {
            Undo = "subscription resume {queue}",
        },
        new("queue pause", 0.05, Effect.None, "queue pause {queue}") { Undo = "queue resume {queue}" },
        new("subscription alter", 0.15, Effect.AltersQueue, "subscription alter {queue} --config {value}")
        {
            Values = Assignments(SettingFeatures.OfQueues),
        },
        new("queue alter", 0.06, Effect.AltersQueue, "queue alter {queue} --config {value}")
        {
            Values = Assignments(SettingFeatures.OfQueues),
        },
        new("subscription replay", 0.08, Effect.Replays, "subscription seek {queue} --to earliest"),
        new("queue skip", 0.05, Effect.Skips, "queue seek {queue} --to latest --skip-earlier"),
        new("queue purge", 0.05, Effect.Skips, "queue purge {queue} --yes"),
        new("snapshot seek", 0.06, Effect.Replays, CreateSnapshot, "snapshot seek {topic}-s {queue}")
        {
            Preparation = Effect.Snapshots,
            Undo = "snapshot delete {topic}-s --yes --if-exists",
        },
        new("dlq redrive", 0.25, Effect.Redrives, "dlq redrive {queue}"),
        new("dlq purge", 0.05, Effect.PurgesLetters, "dlq purge {queue} --yes"),

        new("partition move", 0.25, Effect.None, Move),
        new("partition cancel", 0.05, Effect.None, Move, "partition cancel {topic} 0"),
        new("partition compare", 0.05, Effect.None, "partition compare {topic} 0"),
        new("rebalance", 0.05, Effect.None, "rebalance --execute") { IsClusterWide = true },
        new("broker drain", 0.04, Effect.None, "broker drain {broker}")
        {
            Undo = "broker undrain {broker}",
            IsClusterWide = true,
        },
        new("upgrade hold", 0.05, Effect.None, "cluster upgrade hold")
        {
            Undo = "cluster upgrade finalize",
            IsClusterWide = true,
        },
        new(Inspect, 0.3, Effect.None, "{value}") { Values = Inspections },
    ];

    /// <summary>Every command line that a run can execute, without the program's name.</summary>
    public static IEnumerable<string> Lines =>
        [.. All.SelectMany(static step => step.AllLines), .. Inspections, .. CopyReaders.Commands, "push set"];

    public static Step Find(Choice command) => All.Single(step => step.Name == command.Name);

    private static string[] Assignments(IEnumerable<Feature> settings) =>
    [
        .. settings.Where(static setting => setting.Name != SettingFeatures.Partitions).SelectMany(static setting =>
            setting.Values.Length == 0 ? [setting.Name] : setting.Values.Select(value => $"{setting.Name}={value}")),
    ];
}
