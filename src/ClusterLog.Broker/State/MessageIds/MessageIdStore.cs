using System.Numerics;
using ClusterLog.Broker.State.Keys;
using ClusterLog.Raft;
using ClusterLog.Storage.Encryption;
using FASTER.core;

namespace ClusterLog.Broker.State.MessageIds;

/// <summary>
/// Message ids in files, found by an index in memory that takes about ten bytes for each. Its log has them in the order in which they came,
/// so that the oldest go by moving its beginning. One thread at a time.
/// </summary>
internal sealed class MessageIdStore : IDisposable
{
    private const int MemoryBits = 24;
    private const int PageBits = 19;
    private const int SegmentBits = 26;
    private const int IdsPerBucket = 128;
    private const int BucketBytes = 64;

    private readonly Queue<Chunk> _chunks = [];
    private readonly CheckedDevice _device;
    private readonly FasterKV<IndexKey, MessageIdPlace> _store;
    private readonly ClientSession<
        IndexKey, MessageIdPlace, MessageIdPlace, MessageIdPlace, Empty, SimpleFunctions<IndexKey, MessageIdPlace>> _session;

    /// <param name="folder">Its folder, which there is not yet.</param>
    /// <param name="idsMax">How many ids there may be, about.</param>
    public MessageIdStore(string folder, long idsMax, DataCipher? cipher)
    {
        Directory.CreateDirectory(folder);
        _device = new CheckedDevice(Path.Combine(folder, "log"), new SectorChecksums(), reason => Damage ??= reason, cipher);

        // The table is allocated at once. A smaller one still holds every id, in overflow buckets.
        var buckets = Math.Min(idsMax / IdsPerBucket, GC.GetGCMemoryInfo().TotalAvailableMemoryBytes / 32 / BucketBytes);
        _store = new FasterKV<IndexKey, MessageIdPlace>(
            (long)BitOperations.RoundUpToPowerOf2((ulong)buckets + 1),
            new LogSettings { LogDevice = _device, MemorySizeBits = MemoryBits, PageSizeBits = PageBits, SegmentSizeBits = SegmentBits },
            comparer: new IndexKeyComparer());
        _session = _store.For(new AppendingFunctions())
            .NewSession<SimpleFunctions<IndexKey, MessageIdPlace>>();
    }

    /// <summary>Why the store cannot be believed any more, in words; null while it can.</summary>
    public string? Damage { get; private set; }

    /// <summary>How many ids there are, those counted each time that came more than once.</summary>
    public long Count { get; private set; }

    /// <summary>Adds ids of a partition.</summary>
    /// <param name="group">The partition's group.</param>
    /// <param name="ids">The ids, and where they are.</param>
    /// <param name="goesAt">When all of them are old, in milliseconds of the clock that <see cref="Forget"/> goes by.</param>
    public void Add(GroupId group, IReadOnlyList<(KeyDigest Id, MessageIdPlace Place)> ids, long goesAt)
    {
        foreach (var (id, place) in ids)
        {
            var (key, value) = (IndexKey.Of(group, id), place);
            _session.Upsert(ref key, ref value);
        }

        _chunks.Enqueue(new Chunk(_store.Log.TailAddress, ids.Count, goesAt));
        Count += ids.Count;
    }

    /// <summary>Where an id was put last; null where it was not, or where that has gone.</summary>
    public MessageIdPlace? Find(GroupId group, KeyDigest id) => _session.Find(IndexKey.Of(group, id));

    /// <summary>Lets go of the ids that are old, up to the first ones that are not.</summary>
    public void Forget(long now)
    {
        while (_chunks.TryPeek(out var chunk) && chunk.GoesAt <= now)
        {
            _chunks.Dequeue();
            Count -= chunk.Count;
            _store.Log.ShiftBeginAddress(chunk.End, snapToPageStart: false, truncateLog: true);
        }
    }

    public void Dispose()
    {
        _session.Dispose();
        _device.Dispose();
        _store.Dispose();
    }

    /// <param name="End">Where the log ended behind it.</param>
    private sealed record Chunk(long End, int Count, long GoesAt);

    /// <summary>Never updates in place: an id that is used again would be forgotten with its first chunk.</summary>
    private sealed class AppendingFunctions : SimpleFunctions<IndexKey, MessageIdPlace>
    {
        public override bool ConcurrentWriter(
            ref IndexKey key,
            ref MessageIdPlace input,
            ref MessageIdPlace src,
            ref MessageIdPlace dst,
            ref MessageIdPlace output,
            ref UpsertInfo upsertInfo) => false;
    }
}
