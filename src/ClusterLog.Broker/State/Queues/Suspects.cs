namespace ClusterLog.Broker.State.Queues;

/// <summary>
/// Decides which record is to blame for an expired lease. A crash expires all leases of a worker, so only the expiry of an isolated
/// delivery dead-letters a record. Part of the replicated state machine: changing these rules needs a new feature level.
/// </summary>
internal static class Suspects
{
    /// <summary>Consecutive expiries that make a record a suspect. The first one is taken for an ordinary crash.</summary>
    public const int ExpiriesMin = 2;

    /// <summary>After this many, every expiry counts: merely receiving the record may be what kills the worker.</summary>
    public const int ExpiriesMax = 100;

    /// <summary>Whether the expiry of this lease is blamed on its records.</summary>
    public static bool IsToBlame(QueueRun run, IsolationMode mode) =>
        mode == IsolationMode.Off || run.IsIsolated || run.Expiries >= ExpiriesMax;

    /// <summary>The run after an expiry that does not dead-letter it.</summary>
    public static QueueRun Expire(QueueRun run, LeaseChange change, long now)
    {
        if (IsToBlame(run, change.Limits.Isolation))
        {
            // Due behind the suspects that have not had their turn.
            return run.Failed(now) with { At = now };
        }

        if (!run.IsSuspect && !run.IsLastAttempt(change.FailuresMax))
        {
            run = run.Failed(now);
        }

        return run with { Expiries = Math.Max(run.Expiries + 1, run.IsLastAttempt(change.FailuresMax) ? ExpiriesMin : 0) };
    }
}
