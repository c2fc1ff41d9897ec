namespace ClusterLog.Client.EntityFrameworkCore;

/// <summary>The backlog of an outbox.</summary>
/// <param name="Pending">The records that are not sent yet, including failed ones.</param>
/// <param name="Failed">The records that the cluster refused.</param>
/// <param name="OldestAge">The age of the oldest pending record; zero if there is none.</param>
public sealed record OutboxStatus(long Pending, long Failed, TimeSpan OldestAge);
