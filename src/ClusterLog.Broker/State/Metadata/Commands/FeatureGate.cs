using ClusterLog.Protocol;
using ClusterLog.Protocol.Catalog;
using ClusterLog.Replication.Foundation;
using ClusterLog.Replication.Foundation.Features;

namespace ClusterLog.Broker.State.Metadata;

/// <summary>Keeps out of the metadata's log what not every broker can read yet. Pure.</summary>
internal static class FeatureGate
{
    public const string ManagingTenants = "managing tenants";

    /// <summary>What a command needs if every version can read it.</summary>
    public static (int Level, string What) None => (FeatureLevel.First, string.Empty);

    public static (int Level, string What) Tenants => (FeatureLevel.Tenants, ManagingTenants);

    /// <summary>
    /// Why a command must not be proposed, or asked of the leader, at the cluster's level; null where it may be. A level
    /// never falls, so what may be proposed now may be applied whenever it comes to that.
    /// </summary>
    public static MetadataResult? Refuse(MetadataCommand command, MetadataSnapshot snapshot)
    {
        var (needed, what) = Needed(command);
        return needed <= snapshot.FeatureLevel
            ? null
            : new MetadataResult(ErrorCode.FeatureLevelTooLow, Explain(needed, what, snapshot), snapshot.Version);
    }

    /// <summary>Refuses what is no command of the metadata, and needs a level all the same.</summary>
    /// <param name="needed">The level.</param>
    /// <param name="what">What it is for, in words.</param>
    /// <param name="metadata">What is known of the cluster.</param>
    /// <exception cref="BrokerException">FeatureLevelTooLow, or MetadataNotAvailable if a retry may find the level.</exception>
    public static void Require(int needed, string what, IMetadataGroup metadata)
    {
        var (hasCaughtUp, snapshot) = (metadata.HasCaughtUp, metadata.Snapshot);
        if (snapshot.FeatureLevel < needed)
        {
            var isFinal = hasCaughtUp && !IsAboutToRise(needed, snapshot);
            throw new BrokerException(isFinal ? ErrorCode.FeatureLevelTooLow : ErrorCode.MetadataNotAvailable, Explain(needed, what, snapshot));
        }
    }

    /// <summary>Whether the cluster is below a level that every registered broker supports, and so will reach it without an upgrade.</summary>
    public static bool IsAboutToRise(int level, MetadataSnapshot snapshot) =>
        snapshot.FeatureLevel < level && AllSupport(snapshot, level) && !IsHeld(level, snapshot);

    /// <summary>Whether an operator keeps the cluster below a level. A new cluster has nothing to go back to.</summary>
    public static bool IsHeld(int level, MetadataSnapshot snapshot) => snapshot.ClusterId != 0 && UpgradeHold.Blocks(
        level, snapshot.Catalog.Find(UpgradeHold.Key), snapshot.Brokers.Values.Select(static one => one.Program));

    /// <summary>Whether all brokers are upgraded, and only a hold keeps the level from rising.</summary>
    public static bool AwaitsFinalize(MetadataSnapshot snapshot) =>
        AllSupport(snapshot, snapshot.FeatureLevel + 1) && IsHeld(snapshot.FeatureLevel + 1, snapshot);

    /// <summary>Why the cluster has not come to a level yet, in words.</summary>
    public static string WhoHoldsBack(MetadataSnapshot snapshot, int level) =>
        WhoDoesNotSpeak(snapshot, level) is { Length: > 0 } who ? who
        : snapshot.ClusterId == 0 ? "it rises when all founding brokers have registered"
        : IsHeld(level, snapshot) ? "the upgrade is on hold until 'clusterlog cluster upgrade finalize'"
        : "it is about to rise";

    /// <summary>The brokers that do not speak a level, in words; empty where all do.</summary>
    public static string WhoDoesNotSpeak(MetadataSnapshot snapshot, int level)
    {
        var others = snapshot.Brokers.Values.Where(broker => !broker.Levels.Contains(level)).ToArray();
        return others.Length > 0
                ? string.Join(", ", others.Select(static broker =>
                    $"broker {broker.BrokerId} runs version {broker.Program}, which supports {broker.Levels}"))
            : snapshot.Brokers.IsEmpty ? "no broker is registered"
            : string.Empty;
    }

    private static bool AllSupport(MetadataSnapshot snapshot, int level) => snapshot.Brokers.Values.All(broker => broker.Levels.Contains(level));

    private static string Explain(int needed, string what, MetadataSnapshot snapshot) =>
        $"The cluster's feature level is {snapshot.FeatureLevel}, and {what} needs {needed}: {WhoHoldsBack(snapshot, needed)}.";

    /// <summary>The level from which on a command may be in the metadata's log, and what it is for, in words.</summary>
    public static (int Level, string What) Needed(MetadataCommand command)
    {
        var (ofKind, ofValues) = (MetadataCommandCodec.Needed(command), command.NeededByValues());
        return command.IgnoresTenantLimits ? Tenants : ofValues.Level > ofKind.Level ? ofValues : ofKind;
    }
}
