namespace ClusterLog.Broker.State.Queues;

/// <summary>
/// Applies acks for <c>key.redelivery=rest</c>. An ack that overtakes an earlier record of its key batch leaves its
/// record waiting, marked by its due time. The earlier record's ack then removes it, and a failure or an expiry
/// redelivers both, in order. Part of the replicated state machine.
/// </summary>
internal static class OrderedAcks
{
    /// <summary>The <see cref="QueueRun.At"/> of such a record.</summary>
    private const long EarlyAt = 3;

    /// <summary>Acknowledges a run with a key, which the caller has taken out of the set.</summary>
    /// <returns>How many records are done.</returns>
    public static long Apply(RunSet runs, QueueRun run)
    {
        if (runs.Keys.Of(run.Key).FirstOrDefault(IsUnfinished)?.First < run.First)
        {
            runs.Add(run with { State = RunState.Waiting, At = EarlyAt, IsIsolated = false });
            return 0;
        }

        var count = run.Count;
        while (runs.Keys.Of(run.Key).FirstOrDefault(IsUnfinished) is { State: RunState.Waiting, At: EarlyAt } next
            && next.Token == run.Token)
        {
            runs.Remove(next.First, next.End);
            count += next.Count;
        }

        return count;
    }

    private static bool IsUnfinished(QueueRun run) => run.State is RunState.Leased or RunState.Waiting;
}
