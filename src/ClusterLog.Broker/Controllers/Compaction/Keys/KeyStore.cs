using ClusterLog.Broker.State.Keys;
using ClusterLog.Raft;
using ClusterLog.Storage.Encryption;
using FASTER.core;

namespace ClusterLog.Broker.Controllers.Compaction.Keys;

/// <summary>
/// For each key of the groups that were applied to it: the latest offset, and whether that record deletes the key; and how
/// far each group was applied. Larger than memory: what is not used lies in files of the broker's directory. A cache of
/// the logs: nothing is lost with it but the time to apply them again. One thread at a time.
/// </summary>
internal sealed class KeyStore : IDisposable
{
    // Under this size the log is not worth cleaning.
    private const long LogBytesMin = 16L << 20;

    private readonly CheckedDevice _device;
    private readonly FasterKV<IndexKey, long> _store;
    private readonly ClientSession<IndexKey, long, long, long, Empty, SimpleFunctions<IndexKey, long>> _session;
    private readonly StoreManifest _manifest;
    private readonly CheckpointDevices _checkpoints;
    private string? _damage;

    private KeyStore(string folder, KeyStoreLayout layout, DataCipher? cipher, bool recovers)
    {
        Layout = layout;
        _manifest = new StoreManifest(folder, layout, cipher is not null);
        _device = new CheckedDevice(Path.Combine(folder, "log"), new SectorChecksums(), OnDamage, cipher);
        _checkpoints = new CheckpointDevices(OnDamage, cipher);
        var names = new DefaultCheckpointNamingScheme(_manifest.CheckpointFolder);
        _store = new FasterKV<IndexKey, long>(
            1L << layout.BucketBits,
            new LogSettings
            {
                LogDevice = _device,
                MemorySizeBits = layout.MemoryBits,
                PageSizeBits = layout.PageBits,
                SegmentSizeBits = layout.SegmentBits,
            },
            new CheckpointSettings { CheckpointManager = new DeviceLogCommitCheckpointManager(_checkpoints, names, removeOutdated: false) },
            comparer: new IndexKeyComparer());
        try
        {
            if (recovers)
            {
                _device.Restore(_manifest.Sectors);
                _store.Recover();
                ThrowIfDamaged();
            }

            _session = _store.For(new SimpleFunctions<IndexKey, long>()).NewSession<SimpleFunctions<IndexKey, long>>();
        }
        catch
        {
            Close();
            throw;
        }
    }

    public KeyStoreLayout Layout { get; }

    /// <summary>Why the store cannot be believed any more, in words; null while it can.</summary>
    public string? Damage => Volatile.Read(ref _damage);

    /// <summary>
    /// The store as its latest checkpoint has it, or an empty one, where there is none, or any byte of it is not as it was
    /// written, or it was written with another layout.
    /// </summary>
    /// <param name="folder">Its folder, which is the store's alone.</param>
    /// <param name="memoryBytes">Memory to take, about.</param>
    /// <param name="whyEmpty">What was wrong with the checkpoint, in words; null when nothing was.</param>
    /// <param name="cipher">Encrypts the files; null for plaintext.</param>
    public static KeyStore Open(string folder, long memoryBytes, out string? whyEmpty, DataCipher? cipher = null)
    {
        whyEmpty = null;
        Directory.CreateDirectory(folder);
        var layout = KeyStoreLayout.For(memoryBytes, GC.GetGCMemoryInfo().TotalAvailableMemoryBytes);
        var manifest = new StoreManifest(folder, layout, cipher is not null);
        try
        {
            if (manifest.Check())
            {
                return new KeyStore(folder, layout, cipher, recovers: true);
            }
        }
        catch (Exception exception)
        {
            // Whatever it is: the logs have it all.
            whyEmpty = exception.Message;
        }

        Directory.Delete(folder, recursive: true);
        Directory.CreateDirectory(folder);
        return new KeyStore(folder, layout, cipher, recovers: false);
    }

    /// <summary>The index up to which a group was applied; zero if it was not.</summary>
    public LogIndex PositionOf(GroupId group) => new((ulong)(_session.Find(IndexKey.PositionOf(group)) ?? 0));

    /// <summary>The term of the entry at a group's position.</summary>
    public Term TermOf(GroupId group) => new((ulong)(_session.Find(IndexKey.TermOf(group)) ?? 0));

    public void SetPosition(GroupId group, LogIndex index, Term term)
    {
        Write(IndexKey.TermOf(group), (long)term.Value);
        Write(IndexKey.PositionOf(group), (long)index.Value);
    }

    /// <summary>Notes the latest record of a key.</summary>
    public void Put(GroupId group, KeyDigest key, long offset, bool isDeletion) =>
        Write(IndexKey.Of(group, key), (offset << 1) | (isDeletion ? 1L : 0));

    /// <summary>The offset of a key's latest record, or its complement for a tombstone; null for none.</summary>
    public long? Find(GroupId group, KeyDigest key)
    {
        var value = _session.Find(IndexKey.Of(group, key));
        return (value & 1) == 1 ? ~(value >> 1) : value >> 1;
    }

    /// <summary>Makes all that was written so far what the next <see cref="Open"/> finds.</summary>
    /// <exception cref="IOException">It could not be written; the store counts as damaged from then on.</exception>
    public async Task CheckpointAsync(CancellationToken cancellationToken)
    {
        try
        {
            _manifest.Delete();
            Clean();

            // The checkpoint relies on the read-only part of the log being in the files whose checksums are captured below.
            _store.Log.ShiftReadOnlyAddress(_store.Log.ReadOnlyAddress, wait: true);
            var (isTaken, _) = await _store.TakeFullCheckpointAsync(CheckpointType.Snapshot, cancellationToken);
            _checkpoints.CloseAll();
            if (isTaken)
            {
                _store.Log.Truncate();
                var sectors = _device.Capture((int)(_store.Log.BeginAddress >> Layout.SegmentBits));
                ThrowIfDamaged();
                _manifest.Write(sectors);
            }
        }
        catch (Exception exception)
        {
            // A later checkpoint must not repeat a failed fsync and report success.
            OnDamage(exception.Message);
            throw;
        }
    }

    /// <exception cref="IOException">The store has <see cref="Damage"/>.</exception>
    public void ThrowIfDamaged()
    {
        if (Damage is { } damage)
        {
            throw new IOException(damage);
        }
    }

    public void Dispose()
    {
        _session.Dispose();
        Close();
    }

    // Devices first: their queued I/O points into the store's memory.
    private void Close()
    {
        _device.Dispose();
        _checkpoints.Dispose();
        _store.Dispose();
    }

    private void OnDamage(string reason) => Interlocked.CompareExchange(ref _damage, reason, null);

    // A key that was noted again after a while leaves its old place behind: when most of the log must be that, what still
    // counts in its older half is copied to its end, and that half goes.
    private void Clean()
    {
        var (begin, end) = (_store.Log.BeginAddress, _store.Log.SafeReadOnlyAddress);
        var used = _store.EntryCount * _store.Log.FixedRecordSize;
        if (end - begin > Math.Max(LogBytesMin, 4 * used))
        {
            var until = _session.Compact(begin + ((end - begin) / 2), CompactionType.Lookup);
            _store.Log.ShiftBeginAddress(until, false, false);
        }
    }

    private void Write(IndexKey key, long value) => _session.Upsert(ref key, ref value);
}
