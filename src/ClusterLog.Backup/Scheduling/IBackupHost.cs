using ClusterLog.Client;
using ClusterLog.Protocol.Catalog;

namespace ClusterLog.Backup.Scheduling;

/// <summary>The broker that hosts a <see cref="BackupScheduler"/>. Thread safe.</summary>
internal interface IBackupHost
{
    /// <summary>Reads local state without blocking. Null while the broker starts or stops.</summary>
    ClusterSnapshot? Read();

    /// <summary>A client for one run, which the caller disposes.</summary>
    ClusterLogClient Connect();

    /// <summary>The configured location with its key, for one run. The caller disposes it.</summary>
    BackupRepository OpenRepository();

    /// <summary>What a broker knows of its cluster.</summary>
    /// <param name="Entry">The entry with the key <see cref="ScheduleState.Key"/>.</param>
    /// <param name="HasTopics">Whether there is a topic that is neither internal nor being restored.</param>
    /// <param name="Now">A time that a majority of the brokers' clocks has reached.</param>
    internal sealed record ClusterSnapshot(string ClusterId, CatalogEntry? Entry, bool HasTopics, DateTimeOffset Now);
}
