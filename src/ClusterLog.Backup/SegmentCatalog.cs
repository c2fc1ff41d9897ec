using System.Globalization;
using System.Text.RegularExpressions;
using ClusterLog.Storage.Objects;

namespace ClusterLog.Backup;

/// <summary>
/// The segments that a backup can reuse, from complete and interrupted backups alike. An empty receipt beside each segment describes it in
/// its name, so one listing finds them all. A series is a partition's segments since its last full copy.
/// <code>
/// data/TOPIC_ID/PARTITION-KEY_ID-CLUSTER_ID/SERIES/FIRST-BACKUP_ID.segment[.END-SIZE-CHECKSUM-FINGERPRINT]
/// </code>
/// Clusters that were restored from one backup can have equal topic ids. Release 0.2.0 wrote no cluster id.
/// </summary>
internal sealed partial class SegmentCatalog
{
    public const string Folder = "data/";
    public const string Extension = ".segment";

    private const string NoKey = "plain";

    private readonly ILookup<string, (string Series, BackupSegment Segment)> _byPartition;

    public SegmentCatalog(HashSet<StoredObject> listing) => _byPartition = (
        from file in listing
        let parts = Receipt().Match(file.Key).Groups
        where parts[0].Success
        let segment = new BackupSegment(parts[1].Value, Number(parts[4]), Number(parts[5]), Number(parts[6]), (uint)Number(parts[7]), (uint)Number(parts[8]))
        where listing.Contains(new(segment.Key, segment.SizeBytes))
        select (Partition: parts[2].Value, Series: parts[3].Value, Segment: segment))
        .ToLookup(static found => found.Partition, static found => (found.Series, found.Segment));

    public static string FolderOf(Guid topicId, int partition, string? keyId, string clusterId) =>
        $"{Folder}{topicId:N}/{partition}-{keyId ?? NoKey}-{clusterId}";

    /// <summary>The encryption key and the cluster that a segment or receipt names; null for none.</summary>
    public static (string? KeyId, string? ClusterId) OwnerOf(string key)
    {
        var parts = key.Split('/')[2].Split('-');
        return (parts.ElementAtOrDefault(1) is { } keyId and not NoKey ? keyId : null, parts.ElementAtOrDefault(2));
    }

    public static string KeyOf(string folder, string series, long first, string backupId) => $"{folder}/{series}/{first}-{backupId}{Extension}";

    public static string ReceiptOf(BackupSegment segment) => $"{segment.Key}.{segment.End}-{segment.SizeBytes}-{segment.Checksum}-{segment.Fingerprint}";

    /// <summary>The key of the segment that a file is or describes; null for any other file.</summary>
    public static string? SegmentOf(string key) => SegmentKey().Match(key) is { Success: true } match ? match.Value : null;

    /// <summary>Segments of the newest series that follow each other from <paramref name="start"/>, up to <paramref name="end"/> at most.</summary>
    public (string? Series, List<BackupSegment> Segments) Find(string folder, long start, long end)
    {
        // A series that release 0.2.0 began continues in the cluster's folder.
        var known = _byPartition[folder].Concat(_byPartition[folder[..folder.LastIndexOf('-')]]).ToList();
        var series = known.Select(static found => found.Series).Max(StringComparer.Ordinal);
        List<BackupSegment> chain = [];
        foreach (var (_, segment) in known.Where(found => found.Series == series && found.Segment.End <= end)
            .OrderBy(static found => found.Segment.First).ThenByDescending(static found => found.Segment.Key, StringComparer.Ordinal))
        {
            if (chain is [.., var last] ? segment.First == last.End : segment.First <= start && start < segment.End)
            {
                chain.Add(segment);
            }
        }

        return (series, chain);
    }

    private static long Number(Group digits) => long.Parse(digits.ValueSpan, CultureInfo.InvariantCulture);

    [GeneratedRegex(@"^((.+)/([0-9-]+)/([0-9]{1,18})-[0-9-]+\.segment)\.([0-9]{1,18})-([0-9]{1,18})-([0-9]{1,10})-([0-9]{1,10})$")]
    private static partial Regex Receipt();

    [GeneratedRegex(@"^data/[0-9a-f]{32}/[^/]+/[0-9-]+/[0-9-]+\.segment(?=[.0-9-]*$)")]
    private static partial Regex SegmentKey();
}
