namespace ClusterLog.Client;

/// <summary>The result of <see cref="Admin.RedriveAsync"/>.</summary>
/// <param name="Redriven">How many records will be delivered again, as originals or as copies.</param>
/// <param name="Gone">
/// How many dead letters stay because their originals are deleted, replaced or expired, and no copy was produced; see
/// <see cref="RedriveOptions.Copies"/>. Also those whose topic is deleted or no longer read by the subscription, and
/// those whose copy the subscription would filter out.
/// </param>
public sealed record RedriveResult(long Redriven, long Gone)
{
    /// <summary>
    /// The number of dead letters that remain because a consumer of the dead-letter queue holds them, whether or not
    /// they were selected.
    /// </summary>
    public long Held { get; init; }
}
