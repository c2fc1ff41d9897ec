using System.Text.Json;
using System.Text.Json.Serialization;
using ClusterLog.Protocol.Catalog;
using ClusterLog.Protocol.Security;

namespace ClusterLog.Backup.Scheduling;

/// <summary>The shared state of scheduled backups: one catalog entry, changed only by conditional updates.</summary>
/// <param name="ClusterId">After a restore or a recovery it names a former cluster, whose backups do not count.</param>
/// <param name="Location">The location of the last good backup, as configured.</param>
/// <param name="LocationId">The content of that location's <see cref="ScheduledBackup.LocationFile"/>.</param>
/// <param name="Runner">The broker that holds the lease for a run; 0 if none does.</param>
/// <param name="Failures">Consecutive failed runs.</param>
/// <param name="FailedBrokers">The brokers of those runs, the most recent last.</param>
internal sealed record ScheduleState(
    string ClusterId,
    BackupSchedule? Schedule = null,
    string? Location = null,
    string? LocationId = null,
    GoodBackup? LastGood = null,
    int Runner = 0,
    int Failures = 0,
    int[]? FailedBrokers = null,
    string? Error = null)
{
    public static CatalogKey Key { get; } =
        new(BackupHistory.ScheduleKind, AclResourceType.Cluster, SecurityNames.Any);

    /// <summary>A missing or malformed entry gives the initial state.</summary>
    public static ScheduleState Decode(CatalogEntry? entry, string clusterId)
    {
        try
        {
            var state = entry is null
                ? null
                : JsonSerializer.Deserialize(entry.Value.Span, ScheduleJson.Default.ScheduleState);
            return state is not { Schedule.Interval.Ticks: > 0 } ? new(clusterId)
                : state.ClusterId == clusterId ? state
                : new(clusterId, Location: state.Location, LocationId: state.LocationId);
        }
        catch (JsonException)
        {
            // Administrators can write any catalog entry. The next run replaces it.
            return new(clusterId);
        }
    }

    public CatalogEntry Encode() =>
        new(Key, JsonSerializer.SerializeToUtf8Bytes(this, ScheduleJson.Default.ScheduleState));
}

/// <param name="StartedAt">By the cluster's clock. The backup has everything that was committed before.</param>
/// <param name="KeyId">Identifies its key; empty if it is not encrypted, and null if that was not recorded.</param>
internal sealed record GoodBackup(string Id, DateTimeOffset StartedAt, long SizeBytes, string? KeyId = null)
{
    public TimeSpan AgeAt(DateTimeOffset now) => now > StartedAt ? now - StartedAt : TimeSpan.Zero;
}

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    RespectNullableAnnotations = true,
    RespectRequiredConstructorParameters = true)]
[JsonSerializable(typeof(ScheduleState))]
internal sealed partial class ScheduleJson : JsonSerializerContext;
