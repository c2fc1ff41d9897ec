using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.State.Partitions;
using ClusterLog.Broker.State.Retention;
using ClusterLog.Broker.State.Tiering;
using ClusterLog.Raft;
using ClusterLog.Storage;

namespace ClusterLog.Broker.Controllers.Tiering;

/// <summary>What the leader of a tiered partition has to do next. Made on the shard without I/O, and carried out off it.</summary>
/// <param name="From">The first offset that is not uploaded.</param>
/// <param name="LocalStart">Where the local log can start, given what is uploaded.</param>
/// <param name="ObjectBytes">The size at which an object is closed.</param>
internal sealed record TieringPlan(
    PartitionInfo Address, Term Term, RemoteManifest Manifest, LogReadView Log, LogIndex UpTo, long From, long LocalStart, long ObjectBytes)
{
    private const long ObjectBytesMax = 256L << 20;
    private const long MergedBytesMax = 1L << 30;
    private const int MergeCount = 8;

    // A fraction of the local limit, so that records are uploaded well before they have to go.
    private const int ObjectsPerLocalRetention = 4;
    private const int ObjectsPerRetention = 10;

    // A restore uses small objects, which need little disk. They grow with the partition to keep the manifest short.
    private const long RestoreObjectBytesMin = 16L << 20;
    private const int RestoreObjectsPerPartition = 256;
    private const int RestoreBacklogFlushesMin = 16;

    public bool IsUploadDue { get; private init; }

    /// <summary>Whether tiering is turned off. A restore uploads anyway, as its history may not fit the disk.</summary>
    public bool IsOff => Address.Config is { IsTieringOff: true, IsRestoring: false };

    /// <summary>Bytes past the local retention that are not uploaded.</summary>
    public long OverdueBytes { get; private init; }

    /// <summary>Why nothing can be uploaded; null normally.</summary>
    public string? Obstacle { get; private init; }

    /// <summary>Null unless the partition is tiered and led here.</summary>
    public static TieringPlan? Of(Partition? partition)
    {
        // While a change from durability=memory is pending, committed entries may still be lost.
        if (partition is not { IsServing: true, Address: { Config.RemoteStorage: true, IsDurabilityPending: false } })
        {
            return null;
        }

        var (config, replica, log) = (partition.Address.Config, partition.Replica, partition.Replica.Log);
        var manifest = partition.Remote ?? RemoteManifest.Empty;
        var from = manifest.Segments.IsEmpty ? Math.Max(partition.Trimmer.KeptFrom, log.FirstOffset) : manifest.NextOffset;
        var wanted = Math.Max(
            config.LocalRetentionBytes == TopicConfig.Unlimited ? 0 : log.OffsetOfLastBytes(config.LocalRetentionBytes),
            config.LocalRetentionMs == TopicConfig.Unlimited ? 0 : partition.Ages.SkipOlder(
                Math.Max(partition.StartOffset, log.FirstOffset),
                Excess.CutoffOf(Excess.LimitOf(config.LocalRetentionMs), partition.UnixNow)));

        // Message ids are read from the local log after a restart.
        var allowed = Math.Min(manifest.NextOffset, partition.HasMessageIds ? partition.MessageIdsFrom : long.MaxValue);
        var objectBytes = Math.Max(replica.Services.Storage.Options.SegmentFlushBytes, ObjectBytesOf(config, manifest));

        // A restore or a link delivers the whole history at once, so the local retention says nothing about what fits
        // the disk.
        var isImporting = config.IsRestoring || (config.IsMirror && partition.Mirror.IsInFirstCopy);
        var localStart = isImporting ? allowed : Math.Min(wanted, allowed);
        var plan = new TieringPlan(
            partition.Address, replica.Term, manifest, log.ColdView(), replica.Applied, from, localStart, objectBytes)
        {
            IsUploadDue = (wanted > from && !config.IsRestoring) || log.BytesFrom(from) >= objectBytes,
            OverdueBytes = wanted > from ? log.BytesFrom(from) - log.BytesFrom(wanted) : 0,
            Obstacle = from < log.FirstOffset ? $"offsets {from} to {log.FirstOffset - 1} are lost; trim the partition to {log.FirstOffset}"
                : manifest.Segments.Length >= RemoteManifest.SegmentsMax ? $"it has the maximum of {RemoteManifest.SegmentsMax} objects; lower its retention"
                : null,
        };
        return plan.IsOff ? plan with { LocalStart = 0, IsUploadDue = false, OverdueBytes = 0 } : plan;
    }

    /// <summary>The bytes that are not uploaded, if they are so many that a restore must wait; otherwise 0.</summary>
    /// <param name="isLast">Whether the import is complete, so that only an unflushed tail may remain.</param>
    public static long RestoreBacklogOf(Partition partition, bool isLast)
    {
        if (Of(partition) is not { IsOff: false } plan)
        {
            return 0;
        }

        long flushBytes = partition.Replica.Services.Storage.Options.SegmentFlushBytes;
        var limit = isLast ? 2 * flushBytes : Math.Max(2 * plan.ObjectBytes, RestoreBacklogFlushesMin * flushBytes);
        return partition.Replica.Log.BytesFrom(plan.From) is var bytes && bytes > limit ? bytes : 0;
    }

    /// <summary>
    /// The smallest run of segments worth merging; empty if there is none. No segment is more than half of its run, so each rewrite of
    /// a record at least doubles its object.
    /// </summary>
    public RemoteSegment[] FindMerge()
    {
        var (best, bestBytes) = (-1, MergedBytesMax);
        for (var first = 0; first + MergeCount <= Manifest.Segments.Length; first++)
        {
            var (bytes, largest) = (0L, 0L);
            foreach (var segment in Manifest.Segments.AsSpan(first, MergeCount))
            {
                (bytes, largest) = (bytes + segment.Info.SizeBytes, Math.Max(largest, segment.Info.SizeBytes));
            }

            (best, bestBytes) = bytes < bestBytes && 2 * largest <= bytes ? (first, bytes) : (best, bestBytes);
        }

        return best < 0 ? [] : [.. Manifest.Segments.AsSpan(best, MergeCount)];
    }

    private static long ObjectBytesOf(TopicConfig config, RemoteManifest manifest)
    {
        var largest = config.IsRestoring
            ? Math.Max(RestoreObjectBytesMin, manifest.BytesWithin(0, long.MaxValue) / RestoreObjectsPerPartition)
            : ObjectBytesMax;
        return Math.Min(
            Math.Min(largest, Part(config.SegmentBytes, 1)),
            Math.Min(Part(config.LocalRetentionBytes, ObjectsPerLocalRetention), Part(config.RetentionBytes, ObjectsPerRetention)));

        static long Part(long limit, int parts) => limit == TopicConfig.Unlimited ? ObjectBytesMax : Math.Min(limit / parts, ObjectBytesMax);
    }
}
