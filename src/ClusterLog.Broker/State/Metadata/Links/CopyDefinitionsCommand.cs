using ClusterLog.Protocol.Catalog;
using ClusterLog.Protocol.Serialization;
using ClusterLog.Replication.Foundation.Features;

namespace ClusterLog.Broker.State.Metadata;

/// <summary>
/// Makes subscriptions and catalog entries follow a link's source: all or nothing, and safe to repeat. It creates
/// at most one subscription. See <see cref="CopiedDefinitionRules"/>.
/// </summary>
/// <param name="Promoted">How many of the link's topics were promoted when the command was planned.</param>
[Command(187, Level = FeatureLevel.Links, Feature = "copying queues and routes")]
internal sealed partial record CopyDefinitionsCommand(string Link, long LinkId, int Promoted) : MetadataCommand
{
    [WireField]
    public IReadOnlyList<string> DeletedSubscriptions { get; init; } = [];

    [WireField]
    public IReadOnlyList<CatalogKey> DeletedEntries { get; init; } = [];

    [WireField]
    public IReadOnlyList<CopiedSubscription> Subscriptions { get; init; } = [];

    [WireField]
    public IReadOnlyList<CatalogEntry> Entries { get; init; } = [];

    /// <summary>The keys of <see cref="LinkInfo.Definitions"/> whose definitions no longer exist.</summary>
    [WireField]
    public IReadOnlyList<long> Forgotten { get; init; } = [];

    public override (int Level, string What) NeededByValues() => Subscriptions
        .Select(static one => SettingsGate.Needed(one.Settings))
        .Append(FeatureGate.None)
        .MaxBy(static needed => needed.Level);
}
