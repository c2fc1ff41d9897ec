using ClusterLog.Raft;
using ClusterLog.Replication.Peers.Flow;
using ClusterLog.Storage;
using ClusterLog.Storage.Foundation;
using ClusterLog.Storage.Payloads;

namespace ClusterLog.Replication.Shards;

/// <summary>
/// One read that a leader needs for a lagging member. It waits for its turn on the link first, so that nothing is read
/// before it can be sent, and then hands the result to the core on its shard.
/// </summary>
internal sealed class CatchUpLoader(Replica replica, RaftCore core, ReplicaId peer)
{
    /// <summary>
    /// Reserved for an entry of unknown size. A short backlog then leaves room for other groups' reads.
    /// </summary>
    private const long EntryBytesGuess = 256 << 10;

    private const int SnapshotsAtOnce = 4;

    private readonly LinkRoom? _room = replica.Services.Peers.RoomOf(peer);
    private readonly Term _term = core.Term;
    private CatchUpMemory? _memory;
    private long _reserved;
    private bool _isReadingCold;

    private bool IsStillWanted => replica.Leads && core.Term == _term && _room?.IsClosed != true;

    public void Load(LoadRequest request)
    {
        var count = (long)(request.Last.Value - request.First.Value) + 1;
        InTurn(Math.Min(request.BytesMax, count * EntryBytesGuess), () => ReadEntries(request));
    }

    /// <summary>Reads the snapshot that the log begins behind, for a member that needs what was before.</summary>
    public void LoadSnapshot() => InTurn((_room?.BulkBytesMax ?? 0) / SnapshotsAtOnce, ReadSnapshot);

    private void InTurn(long bytes, Action read)
    {
        if (_room is null)
        {
            read();
            return;
        }

        // For one turn, the reservation and its frame both count. Together they must leave room for small groups.
        _reserved = _room.WeightOf(bytes);
        _room.Reserve(_reserved, () => replica.Post(new Step(this, read)));
    }

    private void ReadEntries(LoadRequest request)
    {
        // An empty answer makes the core ask again at a later tick.
        List<LogEntry> entries = [];
        if (!IsStillWanted || request.First < replica.Log.FirstIndex
            || replica.Log.TryRead(request.First, request.Last, request.BytesMax, entries))
        {
            core.Loaded(peer, request.First, entries);
            return;
        }

        // Only a replica that is coming in is throttled.
        var budget = replica.Configuration.IsVoter(peer) ? null : replica.Services.CatchUp;
        if (budget is not null && !budget.TryTake(request.BytesMax))
        {
            core.Loaded(peer, request.First, []);
            return;
        }

        var view = replica.Log.ColdView();
        _memory = replica.Services.Payloads is { } pool ? new CatchUpMemory(pool) : null;
        ReadCold(request.First, () => ReadStored(view, request), read =>
        {
            budget?.Return(request.BytesMax - (read?.Sum(static entry => (long)entry.SizeBytes) ?? 0));
            core.Loaded(peer, request.First, read ?? []);
        });
    }

    private IReadOnlyList<LogEntry> ReadStored(LogReadView view, LoadRequest request)
    {
        var entries = view.ReadFromIndex(request.First, request.Last, request.BytesMax, _memory);
        _memory?.Keep(entries);
        return entries;
    }

    private void ReadSnapshot()
    {
        // Without a checkpoint, a snapshot is being installed here and is not on disk yet.
        if (!IsStillWanted || replica.Log.BaseCheckpoint is not { } checkpoint)
        {
            core.SnapshotReady(peer, null);
            return;
        }

        var view = replica.Log.ColdView();
        ReadCold(checkpoint.Index, () => view.ReadCheckpoint(checkpoint), read => core.SnapshotReady(peer, read));
    }

    /// <summary>Reads off the shard, and answers on it; with null if the read has failed.</summary>
    private void ReadCold<T>(LogIndex index, Func<T?> read, Action<T?> answer)
        where T : class
    {
        _isReadingCold = true;
        replica.Services.ColdReads.Enqueue(() =>
        {
            T? result = null;
            try
            {
                result = read();
            }
            catch (CorruptLogException damage)
            {
                replica.Post(new DamageWork(replica.Group, damage));
            }
            catch (Exception exception)
            {
                replica.Services.Logger.LoadFailed(replica.Group, replica.Name, index, peer, exception);
            }

            replica.Post(new Step(this, () => answer(result)));
        });
    }

    private void Run(Shard shard, Action step)
    {
        _isReadingCold = false;
        if (!replica.IsStopped)
        {
            shard.Touch(replica);
            step();
        }

        if (_isReadingCold)
        {
            return;
        }

        if (_room is not null)
        {
            shard.ReleaseAfterTurn(_room, _reserved);
        }

        if (_memory is not null)
        {
            shard.ReleaseAfterTurn(_memory);
        }
    }

    private sealed class Step(CatchUpLoader loader, Action step) : IShardWork
    {
        public void Run(Shard shard) => loader.Run(shard, step);

        public void Abandon()
        {
            loader._room?.Release(loader._reserved);
            loader._memory?.Dispose();
        }
    }
}
