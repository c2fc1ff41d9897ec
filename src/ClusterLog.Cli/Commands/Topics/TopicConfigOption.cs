using System.CommandLine;
using ClusterLog.Protocol;

namespace ClusterLog.Cli.Commands;

/// <summary>`--config NAME=VALUE`, as often as there are settings. The brokers judge names and values.</summary>
internal static class TopicConfigOption
{
    /// <summary>What the help says below the options.</summary>
    public static string Details => Settings + ". By default, records are fsynced and kept forever.";

    /// <summary>The settings that there are.</summary>
    public static string Settings =>
        "The settings are " + string.Join(", ", TopicSetting.Hints.Select(one => $"{one.Name} ({one.Hint})"));

    /// <summary>Makes the option.</summary>
    public static Option<Dictionary<string, string>?> New() =>
        SettingsOption.New("Topic setting; repeatable", "retention.bytes=64MiB", TopicSetting.All);
}
