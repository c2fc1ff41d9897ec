using ClusterLog.Storage;
using ClusterLog.Storage.Payloads;

namespace ClusterLog.Replication.Shards;

/// <summary>
/// The replicas of a shard whose logs hold entries in memory, in a line: over the budget, each in turn lets go of what is
/// oldest over the whole broker. So what is read no more makes room for what is written now, whichever partition it is
/// of, and no partition has to be looked at that holds nothing, or nothing old. The shard's thread only.
/// </summary>
internal sealed class TailHolders
{
    /// <summary>How many a turn may look at: with thousands of them, one turn would take too long.</summary>
    private const int VisitsMax = 64;

    /// <summary>How many are looked at also within the budget: they may hold what is much too old.</summary>
    private const int VisitsMin = 16;

    /// <summary>Entries age as others come: nobody is looked at again until this part of the budget has come, or some time has passed.</summary>
    private const int LooksPerBudget = 512;

    private const long PauseMillisecondsMax = 50;

    // By the step from which on each may hold something old, and then in the order in which they have come.
    private readonly PriorityQueue<Replica, (long Step, long Ticket)> _line = new();
    private readonly List<Replica> _visited = [];

    // What has left memory in this turn. Until it ends, whatever the shard has read of its logs stays what it is, so that
    // only those off the shard need shares of payloads.
    private readonly List<PayloadSlice> _leaving = [];
    private (long Step, long Pause) _lookedAt;
    private long _tickets;

    /// <summary>A replica has come to the shard.</summary>
    public void Take(Replica replica) => replica.Log.Leaving = _leaving;

    /// <summary>The turn is over: nobody on the shard looks at what has left memory any more.</summary>
    public void LetGo()
    {
        foreach (var slice in _leaving)
        {
            slice.GiveBack();
        }

        _leaving.Clear();
    }

    /// <summary>Looks whether a replica holds entries in memory, after each of its turns.</summary>
    public void Note(Replica replica)
    {
        if (!replica.IsTailHolder && replica.Log.IsInMemory)
        {
            replica.IsTailHolder = true;
            LineUp(replica);
        }
    }

    /// <summary>A replica has left the shard: its log is dropped, or another's from now on.</summary>
    public void Forget(Replica replica)
    {
        if (replica.IsTailHolder)
        {
            replica.IsTailHolder = false;
            _line.Remove(replica, out _, out _);
        }
    }

    /// <summary>
    /// At the end of a turn: while memory is over the budget, lets go of what is older than the budget. Where that is not
    /// enough at once, since another shard has yet to do the same, each log holds the line an eighth above for itself.
    /// </summary>
    public void Evict(StorageSet storage, long nowMilliseconds)
    {
        var now = (Step: StepsOf(storage), nowMilliseconds / PauseMillisecondsMax);
        if (now == _lookedAt)
        {
            return;
        }

        _lookedAt = now;
        for (var visits = 0; visits < VisitsMax && (visits < VisitsMin || WritePressure.IsOverTailBudget(storage)); visits++)
        {
            if (!_line.TryPeek(out _, out var place) || place.Step > now.Step)
            {
                break;
            }

            Visit(_line.Dequeue());
        }

        // Only now, so that none is visited twice.
        foreach (var replica in _visited)
        {
            LineUp(replica);
        }

        _visited.Clear();
    }

    private void LineUp(Replica replica) =>
        _line.Enqueue(replica, (_lookedAt.Step + (replica.Log.BytesUntilOld / StepBytesOf(replica.Log.Storage)), _tickets++));

    private void Visit(Replica replica)
    {
        replica.Log.EvictOld();
        replica.IsTailHolder = replica.Log.IsInMemory;
        if (replica.IsTailHolder)
        {
            _visited.Add(replica);
        }
    }

    private static long StepBytesOf(StorageEngine engine) => Math.Max(1, engine.Options.TailBytesMax / LooksPerBudget);

    private static long StepsOf(StorageSet storage)
    {
        long steps = 0;
        for (var i = 0; i < storage.Engines.Count; i++)
        {
            var engine = storage.Engines[i];
            steps += engine.Counters.TailArrived / StepBytesOf(engine);
        }

        return steps;
    }
}
