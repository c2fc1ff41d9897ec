using System.Text.Json;
using System.Text.Json.Serialization;
using ClusterLog.Protocol.Security;

namespace ClusterLog.Protocol.Catalog;

/// <summary>The catalog entry with a cluster's recent backup runs, newest first. Whoever runs one writes it.</summary>
internal static class BackupHistory
{
    public const string Kind = "clusterlog.backup-history";

    /// <summary>The kind of the entry with the state of scheduled backups.</summary>
    public const string ScheduleKind = "clusterlog.backup-schedule";
    public const int RunsMax = 30;

    /// <summary>Longer locations and errors are cut, so that three runs always fit in the entry.</summary>
    public const int TextLengthMax = 500;

    private const int ValueBytesMax = 24 << 10;

    public static CatalogKey Key { get; } = new(Kind, AclResourceType.Cluster, SecurityNames.Any);

    /// <summary>A missing or malformed entry has no runs.</summary>
    public static List<RecordedBackup> Decode(CatalogEntry? entry)
    {
        try
        {
            var runs = entry is null ? null : JsonSerializer.Deserialize(entry.Value.Span, HistoryJson.Default.Runs);
            return [.. (runs ?? []).OfType<RecordedBackup>()];
        }
        catch (JsonException)
        {
            // Administrators can write any catalog entry. The next run replaces it.
            return [];
        }
    }

    /// <summary>Adds or updates a run. Drops the oldest, but never the last success or the last failure.</summary>
    public static CatalogEntry With(CatalogEntry? entry, RecordedBackup run)
    {
        var runs = Decode(entry);
        var position = Math.Max(0, runs.FindIndex(one => one.RunId == run.RunId));
        runs.RemoveAll(one => one.RunId == run.RunId);

        // After a restart, the schedule finds the backup that it has made already.
        if (run is not { BackupId: { } id, Error: null } || !runs.Exists(one => one.BackupId == id))
        {
            runs.Insert(position, run);
        }

        RecordedBackup?[] kept =
            [run, runs.Find(static one => one.BackupId is not null), runs.Find(static one => one.Error is not null)];
        while (true)
        {
            var value = JsonSerializer.SerializeToUtf8Bytes(runs, HistoryJson.Default.Runs);
            var oldest = runs.FindLastIndex(one => !kept.Contains(one));
            if (oldest < 0 || (runs.Count <= RunsMax && value.Length <= ValueBytesMax))
            {
                return new(Key, value);
            }

            runs.RemoveAt(oldest);
        }
    }
}

/// <summary>One run of a backup. Times are by the clock of the machine that ran it.</summary>
/// <param name="RunId">Random.</param>
/// <param name="Location">A directory or the URL of a store, which never holds credentials.</param>
/// <param name="UpdatedAt">The end of a finished run. Otherwise its last sign of life.</param>
internal sealed record RecordedBackup(Guid RunId, string Location, DateTimeOffset StartedAt, DateTimeOffset UpdatedAt)
{
    /// <summary>How often a run in progress is written again.</summary>
    public static readonly TimeSpan UpdateInterval = TimeSpan.FromSeconds(30);

    /// <summary>The broker that ran it on its schedule; null for the CLI.</summary>
    public int? Broker { get; init; }

    /// <summary>The interval of that schedule.</summary>
    public TimeSpan? Interval { get; init; }

    /// <summary>The share that is copied, from 0 to 1.</summary>
    public double Progress { get; init; }

    /// <summary>Set when the backup is complete, like the sizes.</summary>
    public string? BackupId { get; init; }

    public long? SizeBytes { get; init; }

    /// <summary>What this run has uploaded.</summary>
    public long? NewBytes { get; init; }

    /// <summary>Why it failed. With a <see cref="BackupId"/>, only pruning failed.</summary>
    public string? Error { get; init; }
}

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
    RespectNullableAnnotations = true,
    RespectRequiredConstructorParameters = true)]
[JsonSerializable(typeof(List<RecordedBackup>), TypeInfoPropertyName = "Runs")]
internal sealed partial class HistoryJson : JsonSerializerContext;
