using ClusterLog.Client;
using ClusterLog.Protocol.Catalog;

namespace ClusterLog.Cli.Output;

/// <summary>The result of <c>cluster upgrade</c>.</summary>
/// <param name="State">
/// <c>current</c>, <c>rolling</c> while the brokers support different levels, <c>held</c> or <c>finalizing</c>.
/// </param>
/// <param name="SupportedFeatureLevel">The highest level that every broker supports.</param>
/// <param name="IsHeld">Whether the next level waits for <c>finalize</c>.</param>
/// <param name="HoldingBrokers">The brokers that have <c>Upgrade.Hold</c>.</param>
internal sealed record UpgradeStatusJson(
    string State, int FeatureLevel, int SupportedFeatureLevel, bool IsHeld, IReadOnlyList<int> HoldingBrokers)
{
    public const string Current = "current";
    public const string Rolling = "rolling";
    public const string Held = "held";
    public const string Finalizing = "finalizing";

    public static UpgradeStatusJson Of(IReadOnlyList<BrokerDescription> brokers, CatalogEntry? entry)
    {
        var level = brokers[0].ClusterFeatureLevel;
        var supported = brokers.Min(static one => one.HighestFeatureLevel);
        var isHeld = UpgradeHold.Blocks(level + 1, entry, brokers.Select(static one => one.Version));
        var state = Current;
        if (brokers.Any(one => one.HighestFeatureLevel > supported))
        {
            state = Rolling;
        }
        else if (supported > level)
        {
            state = isHeld ? Held : Finalizing;
        }

        var holding = brokers.Where(static one => UpgradeHold.IsMarked(one.Version));
        return new(state, level, supported, isHeld, [.. holding.Select(static one => one.Id.Value)]);
    }

    public string Describe()
    {
        var held = State == Current ? "The next upgrade will wait for" : "The level rises only with";
        var next = IsHeld
            ? $"Hold: on. {held} 'clusterlog cluster upgrade finalize'."
            : "Hold: off. The level rises as soon as all brokers support a higher one, and that cannot be undone.";
        var state = State switch
        {
            Rolling => "Some brokers are upgraded. You can still roll back.",
            Held => $"All brokers support level {SupportedFeatureLevel}. You can still roll back.",
            Finalizing => $"It is rising to {SupportedFeatureLevel}.",
            _ => "That is the highest that the brokers support.",
        };
        var setting = HoldingBrokers.Count > 0
            ? $"Brokers with Upgrade.Hold: {string.Join(", ", HoldingBrokers)}\n"
            : "";
        return $"Feature level: {FeatureLevel}. {state}\n{next}\n{setting}";
    }
}
