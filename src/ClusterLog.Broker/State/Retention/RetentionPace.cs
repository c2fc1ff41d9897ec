using ClusterLog.Broker.State.Metadata;
using ClusterLog.Replication.Shards;
using ClusterLog.Storage.Foundation;
using ClusterLog.Storage.Segments;

namespace ClusterLog.Broker.State.Retention;

/// <summary>
/// In which steps a partition gives up its oldest records, so that what lies on disk stays within a fifth of what is to be
/// kept: with R bytes of retention, a segment is R/10, a checkpoint comes every R/20, and the start moves by R/20. A replica
/// holds at most R, what lies between the start and the checkpoint before it (R/20), the segment that this stands in (R/10),
/// and what came while the trim was on its way. Pure.
/// </summary>
/// <param name="Log">How the log is cut into segments.</param>
/// <param name="Checkpoints">How often the state is captured.</param>
/// <param name="StepBytes">The start moves by so many bytes at least, where bytes are limited.</param>
/// <param name="StepMilliseconds">The start moves after so long at the soonest, where age is limited.</param>
internal sealed record RetentionPace(LogPace Log, CheckpointPace Checkpoints, long StepBytes, long StepMilliseconds)
{
    /// <summary>Segments of a limit of bytes; half as long are the steps of checkpoints and of the start.</summary>
    private const int SegmentsPerRetention = 10;

    private const int StepsPerRetentionTime = 20;

    /// <summary>Where records go once they are done or too many, and no number of bytes is to be kept.</summary>
    private const long AckedSegmentBytes = 64L << 20;

    /// <summary>While a tiered topic is restored, its log is cut as if it kept at most this much.</summary>
    private const long RestoreBytes = 64L << 20;

    /// <summary>The shard looks once a second.</summary>
    private const long StepMillisecondsMin = 1_000;

    /// <summary>A short <c>segment.time</c> causes checkpoints and trims at most this often.</summary>
    private const long SegmentTimeStepMillisecondsMin = 30_000;

    private const long SegmentAgeMillisecondsMax = 30L * 86_400_000;

    /// <summary>
    /// Keeps everything, and a checkpoint per segment: a later trim or retention limit can only cut at one.
    /// </summary>
    public static RetentionPace None { get; } = new(
        LogPace.Default with { KeepsCheckpoints = true }, CheckpointPace.Default, long.MaxValue, long.MaxValue);

    /// <param name="config">The topic's settings.</param>
    /// <param name="storage">
    /// A segment is not smaller than <see cref="StorageOptions.SegmentFlushBytes"/>, which is written at a time: of a limit
    /// below ten times that, more than a fifth above it may be on disk.
    /// </param>
    public static RetentionPace Of(TopicConfig config, StorageOptions storage)
    {
        var pace = OfRetention(config, storage).WithSegmentTime(config.SegmentMs);
        var largest = pace.Log.SegmentBytesMax > 0 ? pace.Log.SegmentBytesMax : storage.SegmentBytesMax;
        return config.SegmentBytes == TopicConfig.Unlimited
            ? pace
            : pace with { Log = pace.Log with { SegmentBytesMax = Math.Min(largest, Math.Max(config.SegmentBytes, storage.SegmentFlushBytes)) } };
    }

    // A closed segment leaves the disk only after a checkpoint and a trim, so these follow it.
    private RetentionPace WithSegmentTime(long segmentMs)
    {
        if (segmentMs == TopicConfig.Unlimited)
        {
            return this;
        }

        var step = Math.Max(segmentMs, SegmentTimeStepMillisecondsMin);
        return this with
        {
            Log = Log with { SegmentAgeWanted = TimeSpan.FromMilliseconds(segmentMs) },
            Checkpoints = Checkpoints with { AgeMaxMilliseconds = Math.Min(Checkpoints.AgeMaxMilliseconds, step) },
            StepMilliseconds = Math.Min(StepMilliseconds, step),
        };
    }

    private static RetentionPace OfRetention(TopicConfig config, StorageOptions storage)
    {
        if (!config.HasRetention && !config.RemoteStorage)
        {
            return None;
        }

        var depth = config.Depth.Sheds ? config.Depth : DepthLimits.None;
        var (keptBytes, keptMs) = (Least(config.RetentionBytes, depth.Bytes), Least(config.RetentionMs, depth.AgeMs));
        (keptBytes, keptMs) = (Local(keptBytes, config.LocalRetentionBytes), Local(keptMs, config.LocalRetentionMs));
        keptBytes = config is { IsRestoring: true, RemoteStorage: true } ? Local(keptBytes, RestoreBytes) : keptBytes;
        long segmentBytes = 0;
        var stepBytes = long.MaxValue;
        if (keptBytes != TopicConfig.Unlimited)
        {
            segmentBytes = Math.Clamp(
                keptBytes / SegmentsPerRetention,
                Math.Min(storage.SegmentFlushBytes, storage.SegmentBytesMax),
                storage.SegmentBytesMax);
            stepBytes = Math.Max(1, segmentBytes / 2);
        }
        else if (config.DeletesAcked || depth.Records != DepthLimits.Unlimited)
        {
            segmentBytes = Math.Min(AckedSegmentBytes, storage.SegmentBytesMax);
            stepBytes = Math.Max(1, segmentBytes / 2);
        }

        var (segmentAge, checkpointAge, stepTime) = (0L, long.MaxValue, long.MaxValue);
        if (keptMs != TopicConfig.Unlimited)
        {
            segmentAge = Math.Clamp(
                keptMs / SegmentsPerRetention, StepMillisecondsMin, SegmentAgeMillisecondsMax);
            checkpointAge = segmentAge;
            stepTime = Math.Max(keptMs / StepsPerRetentionTime, StepMillisecondsMin);
        }

        return new RetentionPace(
            new LogPace(segmentBytes, TimeSpan.FromMilliseconds(segmentAge), KeepsCheckpoints: true),
            new CheckpointPace(stepBytes, checkpointAge),
            stepBytes,
            stepTime);
    }

    private static long Local(long total, long local) =>
        local == TopicConfig.Unlimited ? total
        : total == TopicConfig.Unlimited ? local
        : Math.Min(total, local);

    /// <summary>The lower of a limit of retention and one of depth; <see cref="TopicConfig.Unlimited"/> where there is neither.</summary>
    private static long Least(long retention, long depth) =>
        depth == DepthLimits.Unlimited ? retention
        : retention == TopicConfig.Unlimited ? depth
        : Math.Min(retention, depth);
}
