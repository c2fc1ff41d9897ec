using ClusterLog.Chaos.Workloads;
using ClusterLog.Checking.Histories;

namespace ClusterLog.Chaos.Judging;

/// <summary>
/// What a subscription promises of each record. Leases are ordered by their tokens, not by when workers saw them: answers may be late. Not
/// all of them are in the history, since answers get lost and clients give back what they got ahead; every ack is.
/// </summary>
internal sealed class QueueCheck
{
    private readonly Findings _notOnce = new();
    private readonly Findings _shared = new();
    private readonly Findings _again = new();
    private readonly Findings _changed = new();
    private readonly Findings _stuck = new();

    public static IReadOnlyList<CheckResult> Run(RunHistory history)
    {
        var check = new QueueCheck();
        foreach (var (name, partition) in history.Partitions)
        {
            check.Judge(name, partition);
        }

        return check.Conclude([.. history.Partitions.Values.Select(static partition => partition.Queue)]);
    }

    private void Judge(string name, PartitionHistory partition)
    {
        var queue = partition.Queue;
        var events = queue.Events.ToLookup(static one => one.Record.Offset);
        var letters = (queue.Letters ?? []).ToLookup(static letter => letter.Offset);
        foreach (var record in events)
        {
            FindOldLeasesThatCount($"{name}: offset {record.Key}", record);
        }

        foreach (var produce in partition.Produces)
        {
            if (produce is not { Outcome: Outcome.Ok, Offset: { } offset })
            {
                continue;
            }

            if (offset >= queue.DoneBelow)
            {
                _stuck.Add($"{name}: offset {offset} was acknowledged, and the queue came only to {queue.DoneBelow}");
            }

            var seen = events[offset].Select(static one => one.Record).Concat(letters[offset]).Select(static record => record.Value);
            foreach (var value in seen.Where(value => value != produce.Value).Take(1))
            {
                _changed.Add($"{name}: offset {offset} was sent with value {produce.Value}, and came with {value}");
            }
        }

        for (long offset = 0; queue.Letters is not null && offset < queue.DoneBelow; offset++)
        {
            if (FindWrongEnd(events[offset], letters[offset].Count()) is { } wrong)
            {
                _notOnce.Add($"{name}: offset {offset} {wrong}");
            }
        }
    }

    private void FindOldLeasesThatCount(string record, IEnumerable<QueueEvent> events)
    {
        QueueEvent[] leases = [.. events.Where(static one => one.Function == RunFunctions.Lease)];
        foreach (var same in leases.CountBy(static lease => lease.Token).Where(static same => same.Value > 1))
        {
            _shared.Add($"{record} was leased {same.Value} times with token {same.Key}");
        }

        foreach (var said in events.Where(static one => one is { Function: not RunFunctions.Lease, Outcome: Outcome.Ok }))
        {
            foreach (var later in leases.Where(lease => lease.Token > said.Token))
            {
                if (later.Completed < said.Invoked)
                {
                    _shared.Add($"{record}: {said.Function} with token {said.Token} counted after a worker had got token {later.Token}");
                }
                else if (said.Function is RunFunctions.Ack or RunFunctions.Reject)
                {
                    _again.Add($"{record} came with token {later.Token}, though {said.Function} with token {said.Token} counted");
                }
            }
        }
    }

    /// <summary>What is wrong with how a record came to be done; null for nothing.</summary>
    private static FormattableString? FindWrongEnd(IEnumerable<QueueEvent> events, int letters)
    {
        var acks = events.Count(static one => one is { Function: RunFunctions.Ack, Outcome: Outcome.Ok });
        if (acks + letters > 1)
        {
            return $"has {acks} acks that counted and {letters} dead letters";
        }

        if (letters == 0 && events.Any(static one => one is { Function: RunFunctions.Reject, Outcome: Outcome.Ok }))
        {
            return $"was rejected and has no dead letter";
        }

        // An ack without an answer may have counted, unless the record was leased again.
        var last = events.Select(static one => one.Token).DefaultIfEmpty().Max();
        if (acks + letters == 0 && !events.Any(one => one is { Function: RunFunctions.Ack, Outcome: Outcome.Unknown } && one.Token == last))
        {
            return $"is called done without an ack or a dead letter";
        }

        return null;
    }

    private CheckResult[] Conclude(QueueHistory[] queues)
    {
        var (leases, acks) = (Count(RunFunctions.Lease, Outcome.Ok), Count(RunFunctions.Ack, Outcome.Ok));
        var (refused, unknown) = (Count(RunFunctions.Ack, Outcome.Failed), Count(RunFunctions.Ack, Outcome.Unknown));
        var (done, letters) = (queues.Sum(static queue => queue.DoneBelow ?? 0), queues.Sum(static queue => queue.Letters?.Count ?? 0));
        var read = queues.Count(static queue => queue.Letters is not null);
        return
        [
            _notOnce.Conclude(
                "Queue: done once", "Every record is acked or a dead letter, once.", $"{done:N0} records, {letters:N0} dead letters", read),
            _shared.Conclude(
                "Queue: one lease", "Only the last lease of a record counts.", $"{leases:N0} leases, {refused:N0} acks refused", leases),
            _again.Conclude(
                "Queue: acks last", "No record comes again after it was acked or rejected.", $"{acks:N0} acks, {unknown:N0} more unknown", acks),
            _changed.Conclude("Queue: contents", "Tasks and dead letters hold what was sent.", $"{leases + letters:N0} of them", leases),
            _stuck.Conclude("Queue: none stuck", "Once all faults are healed, all work gets done.", $"{done:N0} records", done),
        ];

        long Count(string function, Outcome outcome) =>
            queues.Sum(queue => queue.Events.LongCount(one => one.Function == function && one.Outcome == outcome));
    }
}
