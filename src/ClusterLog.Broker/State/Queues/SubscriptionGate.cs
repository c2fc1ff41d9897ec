using ClusterLog.Broker.State.Machines;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Raft;

namespace ClusterLog.Broker.State.Queues;

/// <summary>
/// Holds back the work of a partition that a growth has added, for each subscription with <c>order=key</c>, until that
/// has finished the earlier records of the partition's keys. Not replicated: a new leader asks again.
/// Owned by the shard.
/// </summary>
internal sealed class SubscriptionGate(IQueueHost partition, Action onAnswered)
{
    private readonly ParentPoll _poll = new(partition.Replica);
    private readonly HashSet<LogIndex> _wanted = [];
    private HashSet<LogIndex> _released = [];

    /// <summary>A child is released when the answer to all of these is <see cref="ParentState.Finished"/>.</summary>
    public static IEnumerable<ParentQuestion> QuestionsOf(PartitionInfo child, LogIndex subscription) =>
        from split in child.Config.Splits!.AncestorsOf(child.Partition)
        select new ParentQuestion(child.Topic, split.Parent, split.Offset) { Subscription = subscription };

    /// <summary>Whether nothing may be leased yet. If so, the parents are asked.</summary>
    public bool Holds(SubscriptionInfo subscription, TopicSplits splits)
    {
        if (HasReleased(subscription) || splits.ParentOf(partition.Address.Partition) is not { } split)
        {
            return false;
        }

        // The end of a pending split changes the metadata, which wakes the receivers.
        if (!split.IsPending)
        {
            _wanted.Add(subscription.Id);
            Ask();
        }

        return true;
    }

    /// <summary>Whether the parents have reported that it has finished.</summary>
    public bool HasReleased(SubscriptionInfo subscription) => _released.Contains(subscription.Id);

    /// <summary>A subscription may have gone back. Answers that are under way no longer count.</summary>
    public void Reset() => _released = [];

    private void Ask()
    {
        var address = partition.Address;
        if (_poll.IsAsking || _wanted.Count == 0 || address.Config.Splits is null)
        {
            return;
        }

        ParentQuestion[] questions = [.. _wanted.SelectMany(id => QuestionsOf(address, id))];
        _wanted.Clear();
        var released = _released;
        _poll.Ask(questions, answers =>
        {
            var finished = questions.Zip(answers)
                .GroupBy(static pair => pair.First.Subscription, static pair => pair.Second.State)
                .Where(static states => states.All(static state => state == ParentState.Finished));
            released.RemoveWhere(id => partition.Address.FindSubscription(id) is null);
            released.UnionWith(finished.Select(static states => states.Key));
            _wanted.ExceptWith(_released);
            onAnswered();
            Ask();
        });
    }
}
