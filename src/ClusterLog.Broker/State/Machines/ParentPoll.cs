using ClusterLog.Replication.Shards;

namespace ClusterLog.Broker.State.Machines;

/// <summary>Sends one replica's questions to parents, one set at a time and with pauses. Owned by the shard.</summary>
internal sealed class ParentPoll(Replica replica)
{
    private const long PauseMs = 250;

    private long _nextAt;

    /// <summary>The questions under way. It ends within the probe's timeout, and does not fail.</summary>
    private Task? _asking;

    public bool IsAsking => _asking is not null;

    /// <param name="take">Gets an answer to each question on the shard, unless the replica has stopped.</param>
    public void Ask(IReadOnlyList<ParentQuestion> questions, Action<ParentAnswer[]> take) =>
        Ask(pause => replica.Host().AskParents(questions, pause), take);

    /// <param name="ask">Asks after the pause that it is given.</param>
    public void Ask<T>(Func<TimeSpan, Task<T>> ask, Action<T> take) => _asking = AskAsync(ask, take);

    private async Task AskAsync<T>(Func<TimeSpan, Task<T>> ask, Action<T> take)
    {
        var pause = TimeSpan.FromMilliseconds(Math.Clamp(_nextAt - replica.NowMilliseconds, 1, PauseMs));
        var answers = await ask(pause);
        replica.Post(new Answers(this, () => take(answers)));
    }

    private void Deliver(Shard shard, Action take)
    {
        if (!replica.IsStopped)
        {
            shard.Touch(replica);
            _asking = null;
            _nextAt = replica.NowMilliseconds + PauseMs;
            take();
        }
    }

    private sealed class Answers(ParentPoll poll, Action take) : IShardWork
    {
        public void Run(Shard shard) => poll.Deliver(shard, take);
    }
}
