using ClusterLog.Replication.Foundation.Threads;
using ClusterLog.Storage;
using ClusterLog.Storage.Wal;

namespace ClusterLog.Replication.Shards;

/// <summary>
/// What one shard writes to one directory: a submission for each turn. A submission has one owner at a time: the turn that
/// fills it, the lane, the shard's inbox, and, once its replicas have been told, the spares here. One that does not come
/// back, since its write has failed, is left to the collector. The shard's thread only.
/// </summary>
internal sealed class ShardWrites(ShardInbox inbox, StorageEngine storage)
{
    /// <summary>As many turns as may pass during one sync; where they are more, the others' submissions are made anew.</summary>
    private const int SparesMax = 32;

    /// <summary>The most writes and entries of a submission that is kept: the room that a burst has left is not.</summary>
    private const int SpareItemsMax = 1024;

    private readonly Stack<DurableWork> _spares = new();
    private DurableWork? _filling;

    /// <summary>This turn's.</summary>
    public WalSubmission Submission =>
        (_filling ??= _spares.TryPop(out var spare) ? spare : new DurableWork(this, inbox, storage)).Submission;

    /// <summary>Hands what the turn has written to the lane, whose it is from then on.</summary>
    public void Submit()
    {
        if (_filling is { Submission: { Writes.Count: > 0 } submission })
        {
            _filling = null;
            storage.Submit(submission);
        }
    }

    private void Keep(DurableWork done)
    {
        if (_spares.Count < SparesMax && done.Submission.Writes.Count + done.Submission.EntryCount <= SpareItemsMax)
        {
            done.Submission.Clear();
            _spares.Push(done);
        }
    }

    /// <summary>Step 11, first half: the disk holds what one turn wrote. The context of each write is its replica.</summary>
    internal sealed class DurableWork : IStorageCompletion, IShardWork
    {
        private readonly ShardWrites _owner;
        private readonly ShardInbox _inbox;
        private readonly StorageEngine _storage;

        public DurableWork(ShardWrites owner, ShardInbox inbox, StorageEngine storage)
        {
            (_owner, _inbox, _storage) = (owner, inbox, storage);
            Submission = new WalSubmission(this);
        }

        public WalSubmission Submission { get; }

        /// <inheritdoc/>
        public void OnDurable(WalSubmission submission)
        {
            // As long as it has little to write, the log's thread takes the shard's turn itself: that takes no longer than to wake another.
            using var work = FollowUps.Begin(_storage.Counters.HasLongWrites);
            _inbox.Post(this);
        }

        /// <summary>Each shard takes one turn for the whole block, and each socket gets one write.</summary>
        public void ReportBlock(Action report)
        {
            using var work = FollowUps.Begin(_storage.Counters.HasLongWrites);
            report();
        }

        /// <inheritdoc/>
        public void OnFailed(WalSubmission submission, Exception error) => _inbox.Post(new FailedWork(_storage, error));

        public void Run(Shard shard)
        {
            foreach (var write in Submission.Writes)
            {
                Shard.Guard((Replica)write.Context!, write.Token, static (replica, token) => replica.OnDurable(token));
            }

            _owner.Keep(this);
        }
    }

    private sealed class FailedWork(StorageEngine storage, Exception error) : IShardWork
    {
        public void Run(Shard shard) => shard.OnStorageFailed(storage, error);
    }
}
