using System.CommandLine;
using ClusterLog.Protocol;

namespace ClusterLog.Cli.Commands;

/// <summary>`--config` of a subscription.</summary>
internal static class SubscriptionConfigOption
{
    /// <summary>The settings that there are, for the help below the options.</summary>
    public const string Settings =
        "Settings include lease (visibility timeout, such as 30s), failures.max (failures before dead-lettering; 0 "
        + "= unlimited), backoff and backoff.max (first and maximum retry delay), backoff.jitter (proportional or a "
        + "duration), dead.letter.topic, in.flight.max (leased records per partition), order (none or key), priority "
        + "(strict or weighted), routing.keys (patterns such as `orders.*,bills.#`), filter (a condition on headers, "
        + "such as \"tenant = '7'\") and dead.keys (skip or park)";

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
