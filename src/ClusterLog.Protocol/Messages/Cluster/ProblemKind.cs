namespace ClusterLog.Protocol.Messages;

/// <summary>The values of <see cref="HealthProblem.Kind"/>. <c>doctor</c> prints them, so they never change.</summary>
internal static class ProblemKind
{
    public const string DirectoryFailed = "directory-failed";
    public const string DiskFull = "disk-full";
    public const string DiskStalled = "disk-stalled";
    public const string DamagedFiles = "damaged-files";
    public const string PartitionLost = "partition-lost";
    public const string MetadataCorrupt = "metadata-corrupt";
    public const string KeyIndexDown = "key-index-down";
    public const string ReplicasDiverged = "replicas-diverged";
    public const string TooFewCopies = "too-few-copies";
    public const string PathBroken = "path-broken";
    public const string NetworkSlow = "network-slow";
    public const string ClockWrong = "clock-wrong";
    public const string MoveStuck = "move-stuck";
    public const string MoveBlocked = "move-blocked";
    public const string MoveCancelled = "move-cancelled";
    public const string LeaderRacks = "leader-racks";
    public const string DeletedQueueStuck = "deleted-queue-stuck";

    /// <summary>Normal for a moment, like <see cref="NotReady"/>.</summary>
    public const string CatchingUp = "catching-up";

    /// <summary>Normal for a moment, as in an election. It matters only while the broker is not ready.</summary>
    public const string NotReady = "not-ready";

    // The rest appear only in StatusDetails, because they say nothing about readiness.
    public const string CertificateExpired = "certificate-expired";
    public const string CertificateExpiring = "certificate-expiring";
    public const string CertificateReloadFailed = "certificate-reload-failed";
    public const string ObjectStoreFailing = "object-store-failing";
    public const string ObjectStoreUnreadable = "object-store-unreadable";
    public const string ListenerOpen = "listener-open";
    public const string SingleReplica = "single-replica";
    public const string UpgradeHeld = "upgrade-held";
    public const string NotChecked = "not-checked";
    public const string NotPermitted = "not-permitted";
}
