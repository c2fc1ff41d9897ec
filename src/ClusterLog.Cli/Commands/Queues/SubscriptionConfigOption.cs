using System.CommandLine;
using ClusterLog.Protocol;

namespace ClusterLog.Cli.Commands;

/// <summary>`--config` of a subscription.</summary>
internal static class SubscriptionConfigOption
{
    /// <summary>The settings that there are, for the help below the options.</summary>
    public static string Settings =>
        "The settings are " + string.Join(", ", SubscriptionSetting.Hints.Select(one => $"{one.Name} ({one.Hint})"));

    /// <summary>Makes the option.</summary>
    public static Option<Dictionary<string, string>?> New() =>
        SettingsOption.New("Subscription setting; repeatable", "lease=5m", SubscriptionSetting.All);

    /// <summary>For a command whose dead-letter topic must exist, and so can be a queue's given name.</summary>
    public static Option<Dictionary<string, string>?> ForExistingTopic(CliHost host)
    {
        var option = New();
        var read = option.CustomParser!;
        option.CustomParser = result => read(result) is { } settings
            ? VirtualHostOption.Resolve(host, result, (names, virtualHost) => names.Resolve(settings, virtualHost))
            : null;
        return option;
    }
}
