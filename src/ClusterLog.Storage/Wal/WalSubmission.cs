using ClusterLog.Raft;
using ClusterLog.Storage.Foundation;
using ClusterLog.Storage.Payloads;

namespace ClusterLog.Storage.Wal;

/// <summary>
/// What one shard hands to the WAL lane in one turn: the writes of all its active groups, in order. Filled by the
/// shard, then owned by the lane until <see cref="IStorageCompletion"/> is told, then reusable by the shard.
/// </summary>
internal sealed class WalSubmission(IStorageCompletion completion) : IDisposable
{
    private readonly List<GroupWrite> _writes = [];
    private readonly PayloadHold _held = new();

    // The entries of each write, at its position; those behind the last write are empty, and wait for the next use.
    private readonly List<List<LogEntry>> _entries = [];

    /// <summary>Told when it is on disk.</summary>
    public IStorageCompletion Completion => completion;

    /// <summary>How many entries all writes were added with.</summary>
    public int EntryCount { get; private set; }

    /// <summary>The writes, one per group and turn, in the order in which they must be found after a crash.</summary>
    /// <remarks>For reading only. A list, since the enumerator of an interface is an object, and large for these.</remarks>
    public List<GroupWrite> Writes => _writes;

    /// <summary>Adds a write, and keeps the payloads of its entries until it is done. The list of entries is copied.</summary>
    public void Add(in GroupWrite write)
    {
        for (var i = 0; i < write.Entries.Count; i++)
        {
            _held.Add(write.Entries[i]);
        }

        if (_entries.Count == _writes.Count)
        {
            _entries.Add([]);
        }

        var entries = _entries[_writes.Count];
        entries.AddRange(write.Entries);
        EntryCount += entries.Count;
        _writes.Add(write with { Entries = entries });
    }

    /// <summary>Takes out what a write holds, of a group that was removed since; it is told as the others. By the lane.</summary>
    public void Void(int index) =>
        _writes[index] = _writes[index] with { HardState = null, Entries = [], Snapshot = null };

    /// <summary>All is written: nobody reads the entries' payloads here any more. By the lane.</summary>
    public void Dispose() => _held.Dispose();

    /// <summary>Empties it for another turn, once it is durable: what was read of <see cref="Writes"/> is void.</summary>
    public void Clear()
    {
        _held.Clear();
        for (var i = 0; i < _writes.Count; i++)
        {
            _entries[i].Clear();
        }

        _writes.Clear();
        EntryCount = 0;
    }
}

/// <summary>
/// One group's writes of one turn: first the snapshot, where one is installed, then the hard state, where it changed, then
/// the entries.
/// </summary>
/// <param name="Entries">
/// In order. The first may have an index at or below what was written before: it then replaces all from there on.
/// </param>
/// <param name="Token">The driver's own; storage carries it and never looks at it.</param>
/// <param name="Context">The driver's own too: whom to tell.</param>
/// <param name="Snapshot">
/// Takes the place of the whole log, of which nothing counts any more: after a crash either the old log is found or
/// exactly this one. The driver has called <see cref="PartitionLog.Reset"/> with it before.
/// </param>
/// <param name="MaySyncLater">
/// The entries are acknowledged once written, before their sync, which follows within
/// <see cref="StorageOptions.UnsyncedTimeMax"/> and <see cref="StorageOptions.UnsyncedBytesMax"/>: the death of the process
/// loses none, a loss of power may lose those. Hard states, configurations and snapshots are synced first all the same.
/// </param>
internal readonly record struct GroupWrite(
    GroupId Group,
    HardState? HardState,
    IReadOnlyList<LogEntry> Entries,
    DurableToken Token,
    object? Context,
    RaftSnapshot? Snapshot = null,
    bool MaySyncLater = false);
