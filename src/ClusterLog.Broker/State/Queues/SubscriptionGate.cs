using ClusterLog.Broker.State.Machines;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Raft;

namespace ClusterLog.Broker.State.Queues;

/// <summary>
/// Knows which keys the ancestors hold back in a partition that a growth has added, for one subscription with
/// <c>order=key</c>. Not replicated: a new leader asks again. Owned by the shard.
/// </summary>
/// <param name="onAnswered">Gets the keys that are no longer held.</param>
internal sealed class SubscriptionGate(IQueueHost partition, LogIndex subscription, Action<ulong[]> onAnswered)
{
    /// <summary>How long a list of keys is valid, from the question on. Delayed records add keys later.</summary>
    public const long ValidMs = 2_000;

    private readonly ParentPoll _poll = new(partition.Replica);
    private long _validUntil = long.MinValue;

    public HashSet<ulong> Keys { get; private set; } = [];

    /// <summary>Whether the ancestors have finished all records below their splits. They are not asked again.</summary>
    public bool IsOpen => _validUntil == long.MaxValue;

    /// <summary>Whether there is no valid list, so that any key may be held.</summary>
    public bool HoldsAll => partition.Replica.NowMilliseconds >= _validUntil;

    /// <summary>When the last question that all ancestors have answered was asked, on the shard's clock.</summary>
    public long AskedAt { get; private set; } = long.MinValue;

    public static ParentQuestion[] QuestionsOf(PartitionInfo child, LogIndex subscription) =>
    [
        .. from split in child.Config.Splits!.AncestorsOf(child.Partition)
           select new ParentQuestion(child.Topic, split.Parent, split.Offset) { Subscription = subscription },
    ];

    /// <summary>Asks the ancestors, if keys may have become free or the list is about to expire.</summary>
    public void Refresh()
    {
        var now = partition.Replica.NowMilliseconds;
        if (_poll.IsAsking || (Keys.Count == 0 && now + (ValidMs / 2) < _validUntil))
        {
            return;
        }

        var questions = QuestionsOf(partition.Address, subscription);
        _poll.Ask(pause => partition.Replica.Host().AskHeldKeys(questions, pause), answers => Take(answers, now));
    }

    private void Take(HeldKeys[] answers, long askedAt)
    {
        if (!answers.Any(static answer => answer.State is ParentState.Unknown or ParentState.Sorting))
        {
            AskedAt = askedAt;
        }

        var before = Keys;
        if (answers.All(static answer => answer.IsKnown))
        {
            Keys = [.. answers.SelectMany(static answer => answer.Keys)];
            var isFinished = answers.All(static answer => answer.State == ParentState.Finished);
            _validUntil = isFinished ? long.MaxValue : askedAt + ValidMs;
        }

        onAnswered([.. before.Where(key => !Keys.Contains(key))]);
    }
}
