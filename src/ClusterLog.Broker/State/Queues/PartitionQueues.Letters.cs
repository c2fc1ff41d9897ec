using ClusterLog.Broker.State.Machines;
using ClusterLog.Replication.Foundation.Features;

namespace ClusterLog.Broker.State.Queues;

/// <content>Keeps dead letters moving, on the leader.</content>
internal sealed partial class PartitionQueues
{
    // Whether records stay undiscarded until dead letters have left, or the sorter has passed them.
    private bool _discardsWait;

    public OwedLetters Owed => field ??= new(_partition);

    /// <summary>A queue with so many dead records is behind. Discards can cause twice as many.</summary>
    public long DeadMax => Math.Max(1, Replica.Host().QueueRecordsMax / SubscriptionCount / 4);

    /// <inheritdoc cref="SeekChange.KeepsLetters"/>
    public bool SeeksKeepLetters => Replica.Services.FeatureLevel() >= FeatureLevel.SkippedLetters;

    private void CallCourier()
    {
        // A mirror's dead records are still the source's to send.
        if (Table.Count == 0 || !Replica.IsReadyToServe || _partition.Address.Config.IsReadOnly)
        {
            return;
        }

        foreach (var queue in Table.Queues)
        {
            // Without a topic, the courier would return parked records to their queue.
            if (queue.Runs.FirstDead is not null
                && _partition.Address.FindSubscription(queue.Subscription) is not { Settings.AwaitsLetterTopic: true })
            {
                Replica.Host().OnDeadLetters(Replica.Group, queue.Subscription);
            }
        }
    }

    /// <summary>The timer alone would go on only once a second.</summary>
    private void ContinueDiscards(QueueCommand command)
    {
        if (_discardsWait && command.Changes.Any(static change => change is CopiedChange or SortChange))
        {
            _discardsWait = false;
            Replica.CallSoon();
        }
    }
}
