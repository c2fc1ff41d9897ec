namespace ClusterLog.Broker.State.Queues;

/// <summary>
/// Limits the size of leases for consumers that fail a whole batch because of one record, as Kafka's share consumers
/// do. Once a record has used half of its attempts its leases shrink, and it makes the last attempt alone. Part of the
/// replicated state machine: changing these rules needs a new feature level.
/// </summary>
internal static class RetryBatches
{
    /// <summary>The last attempts have leases of at most 512, 64, 8 and 1 records.</summary>
    private const int BitsPerAttempt = 3;

    private const int ShiftMax = 31;

    /// <summary>Whether a record's next attempt is a retry, and its last.</summary>
    public static bool IsAlone(int failures, int failuresMax) =>
        failures > 0 && failuresMax > 0 && failures + 1 >= failuresMax;

    /// <summary>The most records of a lease that contains any of this due run.</summary>
    public static long RecordsMax(QueueRun due, LeaseChange change, long now)
    {
        if (!change.Rules.HasFlag(LeaseRules.ShrinksRetries) || change.FailuresMax == 0)
        {
            return int.MaxValue;
        }

        long failures = (due.State == RunState.Leased ? Suspects.Expire(due, change, now) : due).Failures;
        var attemptsAfter = change.FailuresMax - failures - 1;
        return failures * 2 < change.FailuresMax
            ? int.MaxValue
            : 1L << (int)Math.Clamp(attemptsAfter * BitsPerAttempt, 0, ShiftMax);
    }
}
