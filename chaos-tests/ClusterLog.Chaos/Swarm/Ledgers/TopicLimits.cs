namespace ClusterLog.Chaos.Swarm.Ledgers;

/// <summary>Decides whether a topic's retention or depth limit can have deleted a record.</summary>
internal sealed class TopicLimits(LedgerView ledger)
{
    /// <summary>The most that a record's key, headers, batch and transaction marker add to its value.</summary>
    private const int OverheadBytesMax = 512;

    /// <summary>How much of <c>retention.bytes</c> a full partition holds at least.</summary>
    private const int KeptPercentMin = 80;

    private readonly Rules _rules = ledger.Rules;

    /// <param name="age">How old the record was when it was first seen to be gone.</param>
    public Explanation? WhyDeleted(Entry entry, TimeSpan age)
    {
        if (age < -Explanations.ClockTolerance)
        {
            return null;
        }

        var ignoresRetention = _rules.Topic.GetValueOrDefault("cleanup") is "compact" or "none"
            && _rules.TopicValues("cleanup").All(static cleanup => cleanup is "compact" or "none");
        if (!ignoresRetention && IsOlder(age, "retention.time"))
        {
            return new("retention.time", IsCounted: true);
        }

        if (!ignoresRetention && MayExceedBytes(entry, "retention.bytes", KeptPercentMin))
        {
            return new("retention.bytes", IsCounted: true);
        }

        if (_rules.TopicValues("overflow").Contains("drop-oldest")
            && (IsOlder(age, "depth.age") || MayExceedBytes(entry, "depth.bytes") || MayExceedRecords(entry)))
        {
            return new("the topic's overflow=drop-oldest", IsCounted: true);
        }

        return null;
    }

    private bool IsOlder(TimeSpan age, string setting) =>
        age >= Rules.Shortest(_rules.TopicValues(setting)) - Explanations.ClockTolerance;

    private bool MayExceedBytes(Entry entry, string setting, int percent = 100)
    {
        if (Rules.Lowest(_rules.TopicValues(setting)) is not { } limit)
        {
            return false;
        }

        // The log entries of subscriptions count too, and the ledger does not know their size.
        return ledger.Queues.Any()
            || MayReach(entry, limit * percent / 100, static other => other.Body.Length + OverheadBytesMax);
    }

    // A transaction's marker takes an offset of its own.
    private bool MayExceedRecords(Entry entry) =>
        Rules.Lowest(_rules.TopicValues("depth.records")) is { } limit && MayReach(entry, limit, static _ => 2);

    /// <summary>Whether a record and all that may be stored after it add up to a limit.</summary>
    private bool MayReach(Entry entry, long limit, Func<Entry, int> sizeOf)
    {
        var total = 0L;
        for (var id = ledger.Entries.Count - 1; id >= 0 && total < limit; id--)
        {
            var other = ledger.Entries[id];
            if (other == entry || other.IsForwarded || entry.IsForwarded || !other.Precedes(entry))
            {
                total += sizeOf(other);
            }
        }

        return total >= limit;
    }
}
