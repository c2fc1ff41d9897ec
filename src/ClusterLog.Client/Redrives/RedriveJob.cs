using ClusterLog.Protocol;
using ClusterLog.Protocol.Catalog;
using ClusterLog.Protocol.Redrives;

namespace ClusterLog.Client;

/// <summary>A redrive that runs, or ran, in the brokers. Its counts lag by up to a second while it runs.</summary>
/// <param name="Subscription">
/// The subscription whose dead letters it redrives, or <see cref="DeadLetters.OfGroup"/>; for a move task, its queue.
/// </param>
/// <param name="Id">Its number among the jobs of that subscription.</param>
/// <param name="State">Its state.</param>
/// <param name="Total">
/// The number of dead letters when it started, capped at its limit, before filtering by headers.
/// </param>
/// <param name="Redriven">The number of records redriven; see <see cref="RedriveResult.Redriven"/>.</param>
/// <param name="Gone">
/// The number of dead letters that could not be redriven; see <see cref="RedriveResult.Gone"/>.
/// </param>
public sealed record RedriveJob(string Subscription, long Id, RedriveState State, long Total, long Redriven, long Gone)
{
    /// <summary>
    /// The number of dead letters skipped because a consumer holds them; 0 until the job completes. See
    /// <see cref="RedriveResult.Held"/>.
    /// </summary>
    public long Held { get; init; }

    /// <summary>The user who started it, or who cancelled it.</summary>
    public string User { get; init; } = string.Empty;

    /// <summary>When it was requested.</summary>
    public DateTimeOffset StartedAt { get; init; }

    /// <summary>The rate limit, in dead letters per second; null for none.</summary>
    public double? Rate { get; init; }

    /// <summary>Whether it is an SQS move task, which moves the records of the subscription itself.</summary>
    public bool IsMove { get; init; }

    /// <summary>The queue that a move task fills; null if each record returns to its source.</summary>
    public string? Destination { get; init; }

    /// <summary>The error with which it failed; null unless it did.</summary>
    public ErrorCode? Error { get; init; }

    /// <summary>The message of <see cref="Error"/>.</summary>
    public string? Failure { get; init; }

    /// <summary>Whether the job has not finished yet.</summary>
    public bool IsActive => State <= RedriveState.Cancelling;

    /// <inheritdoc cref="StoredRedrive.LacksSource"/>
    internal bool LacksSource { get; init; }

    /// <summary>Null if the entry is malformed.</summary>
    internal static RedriveJob? Of(CatalogEntry entry) => StoredRedrive.Of(entry) is { } job
        ? new(
            GroupLetters.SourceOfJob(entry.Key.Resource, job),
            StoredRedrive.IdOf(entry.Key),
            job.State,
            job.Total,
            job.Redriven,
            job.Gone)
        {
            LacksSource = job.LacksSource,
            Held = job.Held,
            User = entry.Writer,
            StartedAt = DateTimeOffset.FromUnixTimeMilliseconds(job.StartedMs),
            Rate = job.Rate > 0 ? job.Rate : null,
            IsMove = job.IsMove,
            Destination = job.Destination.Length > 0 ? job.Destination : null,
            Error = job.State == RedriveState.Failed ? job.Error : null,
            Failure = job.State == RedriveState.Failed ? job.Failure : null,
        }
        : null;
}
