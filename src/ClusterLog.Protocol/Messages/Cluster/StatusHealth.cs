using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>A broker's own report of its health.</summary>
/// <param name="IsReady">Whether clients should be sent to it.</param>
/// <param name="Reasons">Why it is not ready, and other problems, as text.</param>
/// <param name="Lost">The number of partitions that lost their only replica here.</param>
[WireRecord]
internal sealed partial record StatusHealth(bool IsReady, IReadOnlyList<string> Reasons, int Lost)
{
    /// <summary>It has no <c>Backup.Location</c>, so it runs no scheduled backups.</summary>
    [WireOptional]
    public bool HasNoBackupSchedule { get; init; }

    /// <summary>Why it leads no partition although it has no problem; otherwise empty.</summary>
    [WireOptional]
    public string IdleReason { get; init; } = string.Empty;

    /// <summary>The <c>reasons</c> with their kinds. Only if the request has <c>topics</c>.</summary>
    [WireOptional]
    public IReadOnlyList<HealthProblem> Problems { get; init; } = [];
}
