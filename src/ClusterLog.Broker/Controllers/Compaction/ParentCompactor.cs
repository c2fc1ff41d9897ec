using System.Collections.Immutable;
using ClusterLog.Broker.Controllers.Compaction.Horizons;
using ClusterLog.Broker.State.Keys;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.State.Partitions;
using ClusterLog.Broker.State.Retention;
using ClusterLog.Raft;
using ClusterLog.Replication.Shards;
using ClusterLog.Storage.Compaction;

namespace ClusterLog.Broker.Controllers.Compaction;

/// <summary>
/// One run over a replica whose topic has grown. It removes the records below a split whose keys have been written in
/// a descendant since. See docs/internals/growth.md.
/// </summary>
/// <param name="map">Gives an empty map. Called only if there are keys.</param>
internal sealed class ParentCompactor(TopicInfo topic, PartitionInfo parent, LogCompaction log, Func<OffsetMap> map)
{
    private const int TombstonesMax = 100_000;

    private readonly Dictionary<KeyDigest, List<Tombstone>> _tombstones = [];
    private OffsetMap? _keys;
    private long _until;

    public required IShards Shards { get; init; }

    public required TimeProvider Time { get; init; }

    public required CleanTable Clean { get; init; }

    /// <summary>Gets a partition's keys from an offset on. The page does not advance if there are none.</summary>
    public required Func<KeyPageRequest, CancellationToken, Task<KeyPage>> ReadKeysAsync { get; init; }

    /// <summary>See <see cref="PartitionCompactor.IsWanted"/>.</summary>
    public required Func<bool> IsWanted { get; init; }

    /// <summary>Whether the map was too small for the descendants' new keys.</summary>
    public bool HasMore { get; private set; }

    /// <param name="cleanTo">Below this, the replica has every record in sealed segments.</param>
    /// <returns>How many records it has removed.</returns>
    public async Task<long> RunAsync(long cleanTo, CancellationToken cancellationToken)
    {
        var start = await AskAsync(static partition => partition.StartOffset, cancellationToken);
        var read = Clean.DescendantsOf(parent.Group, log.Life);
        foreach (var (descendant, split) in topic.Config.Splits!.DescendantsOf(parent.Partition))
        {
            if (split != ParentSplit.Pending && split <= Math.Max(start, cleanTo) && !HasMore)
            {
                var from = read.GetValueOrDefault(descendant);
                var next = await ReadAsync(descendant, from, split, hasRecords: split > start, cancellationToken);
                read = read.SetItem(descendant, next);
            }
        }

        foreach (var needed in await FindNeededTombstonesAsync(start, cancellationToken))
        {
            read = read.SetItem(needed.Descendant, Math.Min(read[needed.Descendant], needed.Offset));
        }

        var removed = _keys is null ? 0 : await TryRewriteAsync(_keys, cancellationToken);
        if (removed is not null)
        {
            Clean.SetDescendants(parent.Group, log.Life, read);
        }

        return removed ?? 0;
    }

    /// <summary>Maps a descendant's keys to the split offset, which supersedes all their records below it.</summary>
    /// <param name="hasRecords">Whether any records are left below the split.</param>
    /// <returns>Where the next run goes on.</returns>
    private async Task<long> ReadAsync(
        int descendant, long from, long split, bool hasRecords, CancellationToken cancellationToken)
    {
        while (true)
        {
            var page = await ReadKeysAsync(new(topic.Partitions[descendant].Group, from), cancellationToken);
            foreach (var logged in page.Keys)
            {
                if (_tombstones.Count == TombstonesMax || (hasRecords && !TryMap(logged.Key, split)))
                {
                    HasMore = true;
                    return logged.Offset;
                }

                if (logged.IsTombstone)
                {
                    _tombstones.TryAdd(logged.Key, []);
                    _tombstones[logged.Key].Add(new(descendant, logged.Offset, split));
                }
            }

            if (page.Next <= from)
            {
                return from;
            }

            from = page.Next;
        }
    }

    private bool TryMap(KeyDigest key, long split)
    {
        _keys ??= map();
        _until = Math.Max(_until, split);
        return _keys.TryAdd(key, split);
    }

    /// <summary>
    /// A producer with the earlier count may have written a key above the split. That record may be the newer one, so
    /// it is not removed. The descendant's tombstone must then stay too, or the key would come back.
    /// </summary>
    private async Task<List<Tombstone>> FindNeededTombstonesAsync(long start, CancellationToken cancellationToken)
    {
        List<Tombstone> all = [.. _tombstones.Values.SelectMany(static tombstones => tombstones)];
        if (all.Count == 0 || !await CatchUpAsync(parent.Group, cancellationToken))
        {
            return all;
        }

        var end = await AskAsync(static partition => (long?)partition.HighWatermark, cancellationToken)
            ?? long.MaxValue;
        Dictionary<KeyDigest, LoggedKey> latest = [];
        for (var from = Math.Max(start, all.Min(static tombstone => tombstone.Split)); from < end;)
        {
            var page = await ReadKeysAsync(new(parent.Group, from) { IncludesDirty = true }, cancellationToken);
            if (page.Next <= from)
            {
                return all;
            }

            foreach (var logged in page.Keys.Where(logged => _tombstones.ContainsKey(logged.Key)))
            {
                latest[logged.Key] = logged;
            }

            from = page.Next;
        }

        return
        [
            .. from late in latest.Values
               from tombstone in _tombstones[late.Key]
               where !late.IsTombstone && late.Offset >= tombstone.Split
               select tombstone,
        ];
    }

    private async Task<long?> TryRewriteAsync(OffsetMap keys, CancellationToken cancellationToken)
    {
        // The keys are read first. A backup that takes its hold afterwards has them, and settings that are confirmed
        // afterwards held when they were written.
        var mayRewrite = await CatchUpAsync(GroupId.Metadata, cancellationToken)
            && await CatchUpAsync(parent.Group, cancellationToken)
            && await AskAsync(
                partition => partition.Trimmer.Holds.IsEmpty && ScheduledWork.FirstDeadOffset(partition) >= _until,
                cancellationToken);
        if (!mayRewrite)
        {
            return null;
        }

        var compactor = new PartitionCompactor(keys) { IsWanted = IsWanted };
        return await compactor.DropMappedAsync(log, _until, cancellationToken);
    }

    private Task<bool> CatchUpAsync(GroupId group, CancellationToken cancellationToken) =>
        ReplicaRead.TryCatchUpAsync(Shards, group, Time).WaitAsync(cancellationToken);

    private Task<T?> AskAsync<T>(Func<Partition, T> ask, CancellationToken cancellationToken) => Shards
        .AskAsync(parent.Group, shard => shard.Find(parent.Group)?.Machine is Partition found ? ask(found) : default)
        .WaitAsync(cancellationToken);

    /// <param name="Split">The descendant's split offset in this partition.</param>
    private readonly record struct Tombstone(int Descendant, long Offset, long Split);
}
