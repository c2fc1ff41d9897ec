using ClusterLog.Raft;
using ClusterLog.Storage.Foundation;

namespace ClusterLog.Replication.Shards;

/// <summary>Reads from disk what a leader needs for a lagging member, and hands it to the core on its shard.</summary>
internal static class CatchUpLoader
{
    /// <summary>Reads, off the shard, entries that have left memory, for a follower that is far behind.</summary>
    public static void Load(Replica replica, RaftCore core, LoadRequest request)
    {
        // One that is coming in waits for its turn, to be asked about again at a later tick; a member never does.
        var budget = replica.Configuration.IsVoter(request.Peer) ? null : replica.Services.CatchUp;
        if (budget is not null && !budget.TryTake(request.BytesMax))
        {
            replica.Post(new LoadedWork(replica, core, request, []));
            return;
        }

        var view = replica.Log.ColdView();
        replica.Services.ColdReads.Enqueue(() =>
        {
            IReadOnlyList<LogEntry> entries = [];
            try
            {
                entries = view.ReadFromIndex(request.First, request.Last, request.BytesMax);
            }
            catch (CorruptLogException damage)
            {
                replica.Post(new DamageWork(replica.Group, damage));
            }
            catch (Exception exception)
            {
                // The follower goes without for now: an empty answer makes the core ask again at a later tick.
                replica.Services.Logger.LoadFailed(replica.Group, replica.Name, request.First, request.Peer, exception);
            }

            budget?.Return(request.BytesMax - entries.Sum(static entry => (long)entry.SizeBytes));
            replica.Post(new LoadedWork(replica, core, request, entries));
        });
    }

    /// <summary>Reads, off the shard, the snapshot that the log begins behind, for a member that needs what was before.</summary>
    public static void LoadSnapshot(Replica replica, RaftCore core, ReplicaId peer)
    {
        if (replica.Log.BaseCheckpoint is not { } checkpoint)
        {
            // It is being installed here and is not on disk yet.
            core.SnapshotReady(peer, null);
            return;
        }

        var view = replica.Log.ColdView();
        replica.Services.ColdReads.Enqueue(() =>
        {
            RaftSnapshot? snapshot = null;
            try
            {
                snapshot = view.ReadCheckpoint(checkpoint);
            }
            catch (CorruptLogException damage)
            {
                replica.Post(new DamageWork(replica.Group, damage));
            }
            catch (Exception exception)
            {
                // The member goes without for now: no answer makes the core ask again at a later tick.
                replica.Services.Logger.LoadFailed(replica.Group, replica.Name, checkpoint.Index, peer, exception);
            }

            replica.Post(new SnapshotLoadedWork(replica, core, peer, snapshot));
        });
    }

    private sealed class LoadedWork(Replica replica, RaftCore core, LoadRequest request, IReadOnlyList<LogEntry> entries) : IShardWork
    {
        public void Run(Shard shard)
        {
            if (!replica.IsStopped)
            {
                shard.Touch(replica);
                core.Loaded(request.Peer, request.First, entries);
            }
        }
    }

    private sealed class SnapshotLoadedWork(Replica replica, RaftCore core, ReplicaId peer, RaftSnapshot? snapshot) : IShardWork
    {
        public void Run(Shard shard)
        {
            if (!replica.IsStopped)
            {
                shard.Touch(replica);
                core.SnapshotReady(peer, snapshot);
            }
        }
    }
}
