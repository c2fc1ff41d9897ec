using ClusterLog.Broker.State.Machines;
using ClusterLog.Broker.State.Queues.Sorting;
using ClusterLog.Raft;

namespace ClusterLog.Broker.State.Queues;

/// <summary>
/// Holds back a delayed record below a split when it falls due, until no descendant is working on its key. Later
/// records of the key may have overtaken it there. Not replicated; owned by the shard.
/// </summary>
/// <param name="onAnswered">Gets the keys that are no longer held.</param>
internal sealed class DescendantGate(IQueueHost partition, LogIndex subscription, Action<ulong[]> onAnswered)
{
    private readonly ParentPoll _poll = new(partition.Replica);

    // For each held key: the offset of its record, and from when an answer counts, on the shard's clock.
    private readonly Dictionary<ulong, (long Offset, long AskFrom)> _held = [];

    // Keys that the descendants were not working on, and that every list since then has held back there.
    private readonly HashSet<ulong> _free = [];
    private long _askedAt = long.MinValue;

    public bool Holds(ulong key) => _held.ContainsKey(key);

    /// <summary>Whether keys are held although no question that is newer than a time has been answered.</summary>
    public bool AwaitsAnswer(long since) => _held.Count > 0 && _askedAt <= since;

    /// <param name="wasRescheduled">Then the descendants may still have a valid list without its key.</param>
    public void OnDue(in SortedRecord record, bool wasRescheduled)
    {
        if (!_free.Contains(record.Key))
        {
            var wait = wasRescheduled ? SubscriptionGate.ValidMs : 0;
            _held.TryAdd(record.Key, (record.Offset, partition.Replica.NowMilliseconds + wait));
        }
    }

    /// <summary>A descendant may lease all keys but these.</summary>
    public void OnListed(HashSet<ulong> keys) => _free.IntersectWith(keys);

    public void Refresh()
    {
        if (_poll.IsAsking || _held.Count == 0)
        {
            return;
        }

        var (now, address) = (partition.Replica.NowMilliseconds, partition.Address);
        var asked = _held.Where(held => held.Value.AskFrom <= now).Take(HeldKeys.Max).ToArray();
        var questions = address.Config.Splits!.DescendantsOf(address.Partition).ConvertAll(descendant =>
            new ParentQuestion(address.Topic, descendant.Partition, SplitOffset: 0)
            {
                Subscription = subscription,
                Keys = [.. from held in asked where held.Value.Offset < descendant.SplitOffset select held.Key],
            });
        questions.RemoveAll(static question => question.Keys!.Count == 0);
        _poll.Ask(
            pause => partition.Replica.Host().AskHeldKeys(questions, pause),
            answers => Take(Array.ConvertAll(asked, static held => held.Key), answers, now));
    }

    private void Take(ulong[] asked, HeldKeys[] answers, long askedAt)
    {
        if (!answers.All(static answer => answer.IsKnown))
        {
            onAnswered([]);
            return;
        }

        if (!_held.Values.Any(held => held.AskFrom > askedAt))
        {
            _askedAt = askedAt;
        }

        if (_free.Count > HeldKeys.Max)
        {
            // Forgetting a free key only costs another question.
            _free.Clear();
        }

        ulong[] freed = [.. asked.Except(answers.SelectMany(static answer => answer.Keys))];
        foreach (var key in freed)
        {
            _held.Remove(key);
            _free.Add(key);
        }

        onAnswered(freed);
    }
}
