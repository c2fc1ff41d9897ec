namespace ClusterLog.Client.Spool;

/// <summary>A snapshot of a spool's counters.</summary>
/// <param name="Appended">Records made durable since the directory was created. After a crash, an application resumes from here.</param>
/// <param name="Pending">Durable records that are not yet forwarded or set aside.</param>
/// <param name="PendingBytes">Bytes that count against <see cref="SpoolOptions.BytesMax"/>.</param>
/// <param name="OldestAge">How long the oldest pending record has waited; zero if there is none.</param>
/// <param name="Rejected">Records set aside since the spool was opened.</param>
/// <param name="Error">Why forwarding is being retried or the spool has stopped; null otherwise.</param>
public readonly record struct SpoolStatus(long Appended, long Pending, long PendingBytes, TimeSpan OldestAge, long Rejected, Exception? Error);
