using System.Runtime.InteropServices;
using ClusterLog.Protocol;
using ClusterLog.Replication.Shards;

namespace ClusterLog.Broker.State.Queues;

/// <summary>The entry that several works share: tells each of them what became of it.</summary>
/// <param name="queues">Those that the entry changes.</param>
internal sealed class QueueProposal(PartitionQueues queues) : Proposal
{
    private readonly List<QueueWork> _works = [];

    // For each work, how many changes there were once it had added its own.
    private readonly List<int> _ends = [];

    /// <summary>Takes as many requests as can share the entry, and returns their changes.</summary>
    public List<QueueChange> Collect(Queue<QueueWork> requests)
    {
        var now = queues.UnixNow;
        List<QueueChange> changes = [];
        var isFull = false;
        while (!isFull && requests.TryPeek(out var work) && (changes.Count == 0 || !work.NeedsOwnEntry))
        {
            _works.Add(requests.Dequeue());
            work.AddChanges(queues, now, changes);
            _ends.Add(changes.Count);

            // Who has less patience than the others of the entry has to share theirs.
            DeadlineMilliseconds = Math.Max(DeadlineMilliseconds, work.DeadlineMilliseconds);
            isFull = work.NeedsOwnEntry || changes.Count >= PartitionQueues.ChangesMax;
        }

        return changes;
    }

    /// <summary>Answers the requests that were taken, with an unknown outcome.</summary>
    public void Abandon() => _works.ForEach(static work => work.Abandon());

    /// <inheritdoc/>
    public override void OnLeadershipLost(string message)
    {
        _works.ForEach(work => work.OnLeadershipLost(message));
        if (_works.TrueForAll(static work => work.IsAnswered))
        {
            base.OnLeadershipLost(message);
        }
    }

    protected override void OnCompleted()
    {
        // A replica answers each proposal right after it has applied its entry: these are the outcomes of this very one.
        var outcomes = CollectionsMarshal.AsSpan(queues.Outcomes);
        var start = 0;
        for (var i = 0; i < _works.Count; i++)
        {
            if (!_works[i].IsAnswered)
            {
                _works[i].Take(outcomes[start.._ends[i]]);
                _works[i].Complete();
            }

            start = _ends[i];
        }
    }

    protected override void OnFailed(ErrorCode code, string message)
    {
        foreach (var work in _works)
        {
            work.Fail(code, message);
        }
    }
}
