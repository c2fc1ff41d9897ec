namespace ClusterLog.Chaos.Swarm.Ledgers;

/// <summary>
/// Checks that each reader first gets a key's records in the order in which they were sent, and that a queue holds a
/// record back until the one before it is finished.
/// </summary>
internal sealed class KeyOrder(LedgerView ledger, Observation seen)
{
    /// <summary>The sender that partitions a batch again when a growth refuses it.</summary>
    public const string NativeSender = "native";

    private readonly Rules _rules = ledger.Rules;

    public IEnumerable<Violation> FindReordered(Account account)
    {
        if (!IsPromised(account))
        {
            yield break;
        }

        var covered = ledger.Confirmed.Where(entry => IsCovered(entry, account));
        foreach (var records in covered.GroupBy(static entry => (entry.Sender, entry.Key, entry.Partition)))
        {
            (Entry Entry, long Sequence)? latest = null;
            foreach (var entry in records)
            {
                if (entry.Receipts.Find(receipt => receipt.Account == account) is not { } first)
                {
                    continue;
                }

                if (latest?.Entry is { } earlier && earlier.Precedes(entry) && WasUnfinished(earlier, first))
                {
                    var text = $"{account} got a record while the earlier record {earlier.Id} of its key was open";
                    yield return new(Violation.Reordered, text, entry) { Other = earlier };
                }

                if (latest is not { } before || before.Sequence < first.Sequence)
                {
                    latest = (entry, first.Sequence);
                }
                else if (before.Entry.Precedes(entry))
                {
                    var text = $"{account} got a record before the earlier record {before.Entry.Id} of its key";
                    yield return new(Violation.Reordered, text, entry) { Other = before.Entry };
                }
            }
        }
    }

    /// <summary>Whether a worker had got a record before a later delivery, but accepted it only afterwards.</summary>
    private bool WasUnfinished(Entry entry, Receipt later)
    {
        // Only the native worker is known to receive one record of a key at a time.
        var queue = later.Account;
        if (queue is not { Style: ReadingStyle.Queue, IsNative: true } || MayHaveBeenRemoved(entry, queue))
        {
            return false;
        }

        var receipts = entry.Receipts.FindAll(receipt => receipt.Account == queue);
        var settled = receipts.Find(static receipt => receipt.Handling is Handling.Accept or Handling.Reject);
        return receipts[0].Sequence < later.Sequence && settled?.Sequence > later.Sequence;
    }

    // Its key goes on then, while its last delivery can still be on its way.
    private bool MayHaveBeenRemoved(Entry entry, Account queue)
    {
        string[] removing = ["ttl", "overflow"];
        return entry.Ttl is not null
            || !seen.Stored.ContainsKey(entry.Id)
            || removing.Any(name => _rules.QueueValues(queue, name).Any())
            || _rules.Has(Effect.Skips, queue)
            || _rules.Has(Effect.PurgesLetters, queue);
    }

    private bool IsPromised(Account account)
    {
        // What was skipped or filtered out at first can come after a replay.
        var canComeLate = _rules.Has(Effect.Replays, account) || _rules.Has(Effect.Redrives, account);
        if (canComeLate || _rules.Has(Effect.Resizes) || (_rules.Has(Effect.Grows) && !account.IsNative))
        {
            return false;
        }

        // A redrive sends a copy of a record that cleanup=acked has deleted.
        if (_rules.Has(Effect.Redrives) && _rules.TopicValues("cleanup").Contains("acked"))
        {
            return false;
        }

        if (account.Style != ReadingStyle.Queue)
        {
            // A member's own seek brings back what an operator has skipped.
            return !_rules.Has(Effect.Skips, account);
        }

        return _rules.Always(account, "order", "key");
    }

    private bool IsCovered(Entry entry, Account account)
    {
        if (entry.Key is null)
        {
            return false;
        }

        if (_rules.Has(Effect.Grows) && (entry.Sender != NativeSender || entry.Partition is not null))
        {
            return false;
        }

        // A delayed record blocks nothing. The delivery of one that is dead by now may have been on its way for long.
        var isDead = seen.Queues.TryGetValue(account, out var queue) && queue.Letters.Contains(entry.Id);
        return account.Style != ReadingStyle.Queue || (entry.Delay is null && !isDead);
    }
}
