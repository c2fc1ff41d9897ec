using ClusterLog.Storage;

namespace ClusterLog.Broker.Replication.Shards;

/// <content>What the state machine has done elsewhere: reads from disk, and others.</content>
internal sealed partial class Replica
{
    /// <summary>
    /// Reads from segments off the shard, and goes on here with what was read; unless the replica has stopped by then, or a snapshot has
    /// taken the place of its log.
    /// </summary>
    /// <param name="read">Runs on a thread of <see cref="ShardServices.ColdReads"/>.</param>
    /// <param name="then">Runs on the shard.</param>
    public void ReadCold<T>(Func<LogReadView, T> read, Action<T> then)
    {
        var (view, installs) = (Log.ColdView(), _installs);
        _shard.Services.ColdReads.Enqueue(() =>
        {
            try
            {
                var found = read(view);
                _shard.Inbox.Post(new ColdWork(this, installs, () => then(found)));
            }
            catch (Exception exception)
            {
                // Whatever it is: an exception here would end a worker that all replicas share. What is committed cannot be read, and
                // the replica must not vote or acknowledge on a log that it lacks.
                _shard.Inbox.Post(new ColdWork(this, installs, () => Fail(exception)));
            }
        });
    }

    /// <summary>Brings a work to this replica's shard, or gives it up where that has stopped. Any thread.</summary>
    public void Post(IShardWork work)
    {
        if (!_shard.Inbox.Post(work))
        {
            work.Abandon();
        }
    }

    private sealed class ColdWork(Replica replica, int installs, Action then) : IShardWork
    {
        public void Run(Shard shard)
        {
            if (!replica.IsStopped && replica._installs == installs)
            {
                shard.Touch(replica);
                then();
            }
        }
    }
}
