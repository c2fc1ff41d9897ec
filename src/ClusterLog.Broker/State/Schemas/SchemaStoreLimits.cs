namespace ClusterLog.Broker.State.Schemas;

/// <summary>Replicas refuse commands by these limits, so changing one needs a feature level.</summary>
internal static class SchemaStoreLimits
{
    /// <summary>
    /// The most <see cref="SchemaStore.SizeBytes"/>. A backup reads the store in one frame of 64 MiB.
    /// </summary>
    public const long BytesMax = 48 << 20;

    /// <summary>The most versions of one subject, including soft-deleted ones.</summary>
    public const int VersionsMax = 10_000;

    /// <summary>The most UTF-8 bytes in the name of a subject or reference.</summary>
    public const int NameBytesMax = 1_024;

    public const int MetadataBytesMax = 64 << 10;

    /// <summary>The most deleted ids whose GUID is kept. An import can use none of the earlier ones.</summary>
    public const int RetiredMax = 100_000;

    /// <summary>The most deletions and changes of settings whose retries are recognized.</summary>
    public const int RecentChangesMax = 256;

    /// <summary>The ids that a restore or a recovery skips, because the lost cluster may have assigned them.</summary>
    public const int IdGap = 100_000;

    /// <summary>What each schema, reference, version and subject counts besides its text.</summary>
    public const int OverheadBytes = 192;
}
