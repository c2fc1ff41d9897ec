namespace ClusterLog.Broker.State.Retention;

/// <summary>The records that exceed the limits of a partition or a subscription, before <see cref="ScheduledWork"/> is exempted.</summary>
/// <param name="BySize">Records below this offset exceed a limit of records or bytes.</param>
/// <param name="ByAge">Records below this offset are older than <paramref name="Cutoff"/>.</param>
/// <param name="Cutoff">Now minus the age limit, in Unix milliseconds; <see cref="NoCutoff"/> without one.</param>
internal readonly record struct Excess(long BySize, long ByAge, long Cutoff)
{
    public const long NoCutoff = long.MinValue;

    public long End => Math.Max(BySize, ByAge);

    /// <summary>A retention time as an age limit. Zero means none for other limits, but keeps nothing here.</summary>
    public static long LimitOf(long retentionMs) => retentionMs == 0 ? 1 : retentionMs;

    /// <summary>The cutoff of an age limit; a limit below 1 means none.</summary>
    public static long CutoffOf(long limitMs, long unixNow) => limitMs > 0 ? unixNow - Math.Min(limitMs, long.MaxValue / 2) : NoCutoff;
}
