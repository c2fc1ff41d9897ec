using System.CommandLine;
using ClusterLog.Protocol;

namespace ClusterLog.Cli.Commands;

/// <summary>`--config` of a subscription.</summary>
internal static class SubscriptionConfigOption
{
    /// <summary>The settings that there are, for the help below the options.</summary>
    public const string Settings =
        "Settings: lease (how long a record stays with who has it, such as 30s), failures.max (after so many it goes to the dead "
        + "letters; 0 = never), backoff and backoff.max (the pause after a failure, and the longest), backoff.jitter (proportional, "
        + "or a time), dead.letter.topic, in.flight.max (records of each partition that are with workers), "
        + "order (key = one record of a key at a time), priority (strict, or weighted), routing.keys (patterns such as 'orders.*,bills.#'), "
        + "filter (a condition on headers, such as \"tenant = '7'\"), dead.keys (skip, or park = a dead record holds its key back)";

    /// <summary>Makes the option.</summary>
    public static Option<Dictionary<string, string>?> New() =>
        SettingsOption.New("A setting of the subscription; may be given several times", "lease=5m", SubscriptionSetting.All);
}
