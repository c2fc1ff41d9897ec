using System.CommandLine;
using ClusterLog.Protocol;

namespace ClusterLog.Cli.Commands;

/// <summary>`--config NAME=VALUE`, as often as there are settings. The brokers judge names and values.</summary>
internal static class TopicConfigOption
{
    /// <summary>What the help says below the options.</summary>
    public const string Details =
        Settings + ". By default, records are fsynced and kept forever.";

    /// <summary>The settings that there are.</summary>
    public const string Settings =
        "Settings include cleanup (delete, compact, 'compact,delete' or acked), retention.bytes (per partition, "
        + "such as 64MiB), retention.time (such as 7d), durability (disk or memory), tombstone.grace (such as 24h) "
        + "and max.record.bytes (such as 64KiB)";

    /// <summary>Makes the option.</summary>
    public static Option<Dictionary<string, string>?> New() =>
        SettingsOption.New("Topic setting; repeatable", "retention.bytes=64MiB", TopicSetting.All);
}
