using ClusterLog.Checking.Histories;

namespace ClusterLog.Chaos.Swarm.Ledgers;

/// <summary>
/// Judges a lane: every confirmed record reaches every reader that is entitled to it, unchanged, or a rule that the
/// lane chose explains why not.
/// </summary>
internal sealed class Audit(LedgerView ledger, Observation seen)
{
    private readonly Explanations _explanations = new(ledger, seen);
    private readonly Rules _rules = ledger.Rules;

    /// <summary>What the topic and its running readers still owe. Waiting can settle it.</summary>
    public List<Violation> FindDebts()
    {
        var debts = new List<Violation>();
        foreach (var entry in ledger.Confirmed)
        {
            if (!seen.Stored.ContainsKey(entry.Id) && _explanations.WhyDeleted(entry) is null)
            {
                debts.Add(new(Violation.Lost, "a confirmed record is not in the topic", entry));
            }
        }

        debts.AddRange(FindUndelivered(ReadingStyle.Stream));
        debts.AddRange(FindUndelivered(ReadingStyle.Queue));
        debts.AddRange(ledger.Queues.Where(static queue => queue.Refusal is null).SelectMany(FindBacklog));
        return debts;
    }

    public IEnumerable<Violation> FindUndelivered(ReadingStyle style) =>
        from account in ledger.Accounts
        where account.Style == style
        from entry in ledger.Confirmed
        where _explanations.WhyNotOwed(entry, account) is null
        let verb = style == ReadingStyle.Queue ? "finished" : "got"
        select new Violation(Violation.Undelivered, $"{account} has not {verb} a record", entry);

    /// <summary>What should not have happened. Waiting cannot undo it.</summary>
    public List<Violation> FindWrongs()
    {
        var wrongs = ledger.Reported.ToList();
        foreach (var entry in ledger.Entries)
        {
            wrongs.AddRange(FindWrongDeliveries(entry));
            wrongs.AddRange(FindDuplicates(entry));
        }

        if (!_explanations.HasForgotten)
        {
            wrongs.AddRange(ledger.Accounts.SelectMany(new KeyOrder(ledger, seen).FindReordered));
        }

        return wrongs;
    }

    /// <summary>
    /// How much unprocessed work the brokers must have counted as deleted, and how much they may have.
    /// </summary>
    public (long Min, long Max) CountDeletedWork()
    {
        // A forwarded record expires in its delay queue. A snapshot is a subscription that nobody works on.
        var (min, max) = (0L, ledger.Entries.LongCount(static entry => entry.IsForwarded));
        if (_rules.Has(Effect.Snapshots))
        {
            max += ledger.Entries.Count;
        }

        foreach (var queue in ledger.Queues)
        {
            min += ledger.Confirmed.Count(entry => MustBeCounted(entry, queue));

            // A record can expire again after each replay.
            var rounds = 1 + _rules.Operations.Count(static done => done.Effect is Effect.Replays or Effect.Redrives);
            max += CanDeleteWork(queue) ? ledger.Entries.Count * rounds : 0;
        }

        return (min, max);
    }

    /// <summary>
    /// How much of that must be counted as deleted by retention, because nothing else could delete it. In the sum of
    /// all counters, the expiries of another lane can hide what this one lacks.
    /// </summary>
    public long CountTrimmedWork() => ledger.Queues.Where(queue => !CanDiscardWork(queue))
        .Sum(queue => ledger.Confirmed.LongCount(entry => MustBeCounted(entry, queue)));

    /// <summary>The records behind the minimum of <see cref="CountDeletedWork"/>.</summary>
    public IEnumerable<Entry> FindDeletedWork() =>
        ledger.Confirmed.Where(entry => ledger.Queues.Any(queue => MustBeCounted(entry, queue)));

    private bool MustBeCounted(Entry entry, Account queue)
    {
        // A forwarded record may not have arrived yet. Without a worker, only a record that is gone has surely expired.
        var isCertain = !entry.IsForwarded && (queue.Refusal is null || !seen.Stored.ContainsKey(entry.Id));
        return isCertain && _explanations.WhyNotWorked(entry, queue)?.IsCounted == true;
    }

    private bool CanDeleteWork(Account queue)
    {
        string[] ofTopic = ["retention.time", "retention.bytes", "cleanup"];
        return ofTopic.Any(name => _rules.TopicValues(name).Any()) || CanDiscardWork(queue);
    }

    private bool CanDiscardWork(Account queue)
    {
        string[] ofQueue = ["ttl", "overflow", "dead.letter.topic"];
        return _rules.TopicValues("overflow").Any()
            || ofQueue.Any(name => _rules.QueueValues(queue, name).Any())
            || ledger.Entries.Any(static entry => entry.Ttl is not null)
            || _rules.Has(Effect.Deletes)
            || _rules.Has(Effect.Skips, queue);
    }

    private IEnumerable<Violation> FindBacklog(Account queue)
    {
        var state = seen.Queues[queue];
        if (state.Unfinished > 0)
        {
            yield return new(Violation.Stalled, $"the subscription of {queue} does not drain: {state.Description}");
        }

        var scheduled = ledger.Confirmed
            .Where(entry => entry.IsDueAfterRun && _explanations.WhyNotWorked(entry, queue) is null)
            .Where(entry => entry.Ttl is null && !_rules.QueueValues(queue, "ttl").Any())
            .ToList();
        if (state.Delayed < scheduled.Count)
        {
            var text = $"{queue} should hold {scheduled.Count} delayed records: {state.Description}";
            yield return new(Violation.Lost, text, scheduled[0]);
        }
    }

    // A record that is discarded before it is due can become a dead letter, which a redrive delivers at once.
    private bool MayHaveLostItsDelay(Entry entry, Receipt receipt)
    {
        var queue = receipt.Account;
        var canBeDiscarded = entry.Ttl is not null
            || _rules.QueueValues(queue, "ttl").Any()
            || _rules.QueueValues(queue, "overflow").Contains("drop-oldest");
        var mayBeRedriven = canBeDiscarded
            && _rules.QueueValues(queue, "discards").Contains("dead-letter")
            && _rules.Find(Effect.Redrives, queue, entry)?.From <= receipt.At;
        return mayBeRedriven || _rules.FindChange(entry)?.Effect == Effect.Reschedules;
    }

    private IEnumerable<Violation> FindWrongDeliveries(Entry entry)
    {
        if (entry.Outcome == Outcome.Failed && (entry.Receipts.Count > 0 || seen.Stored.ContainsKey(entry.Id)))
        {
            yield return new(Violation.Forbidden, "a record is visible although its sender was refused", entry);
        }

        foreach (var receipt in entry.Receipts.Where(static receipt => receipt.Account.Style == ReadingStyle.Queue))
        {
            var isEarly = receipt.At < entry.SentAt + entry.Delay - Explanations.ClockTolerance;
            if (isEarly && !MayHaveLostItsDelay(entry, receipt))
            {
                yield return new(Violation.Early, $"{receipt.Account} got a record before it was due", entry);
            }

            if (Explanations.WhyFiltered(entry, _rules.Queue.ContainsKey) is { } filter)
            {
                yield return new(Violation.Forbidden, $"{receipt.Account} got a record against {filter.Rule}", entry);
            }
        }
    }

    private IEnumerable<Violation> FindDuplicates(Entry entry)
    {
        // No sender repeats a record by itself, except in ways that brokers deduplicate. A redrive can produce a copy.
        var mayBeForwardedAgain = entry.IsForwarded && (_rules.HasFaults || seen.HadLeaderChange);
        var mayRepeat = mayBeForwardedAgain || _rules.Has(Effect.Redrives) || _rules.MayForget;
        if (seen.Stored.GetValueOrDefault(entry.Id) > 1 && !mayRepeat)
        {
            yield return new(Violation.Duplicated, "a record is in the topic twice", entry);
        }

        var isStored = entry.IsConfirmed || entry.Receipts.Count > 0 || seen.Stored.ContainsKey(entry.Id);
        if (isStored && entry.Original is { } original && MustDeduplicate(entry, original))
        {
            yield return new(Violation.Duplicated, $"the message id of record {original.Id} was stored again", entry);
        }
    }

    private bool MustDeduplicate(Entry entry, Entry original)
    {
        var window = Rules.Shortest(_rules.TopicValues("deduplication.window").Append("5m"));
        var isInWindow = entry.AnsweredAt - original.SentAt < window - Explanations.ClockTolerance;

        // Ids are compared within a partition, and a restart forgets those beyond retention.bytes.
        var isSamePartition = entry.Key is not null && !_rules.Has(Effect.Resizes);
        var mayForgetIds = _rules.HasFaults && _rules.TopicValues("retention.bytes").Any();
        return isInWindow && isSamePartition && !mayForgetIds && !_rules.MayForget;
    }
}
