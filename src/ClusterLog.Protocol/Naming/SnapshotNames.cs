namespace ClusterLog.Protocol.Naming;

/// <summary>Maps a snapshot's name to the name of the paused subscription that holds it.</summary>
internal static class SnapshotNames
{
    public const string Suffix = "._snapshot";

    public static string SubscriptionOf(string snapshot) => snapshot + Suffix;

    /// <summary>Null if the subscription is not named like a snapshot.</summary>
    public static string? Parse(string subscription) =>
        subscription.EndsWith(Suffix, StringComparison.Ordinal) ? subscription[..^Suffix.Length] : null;
}
