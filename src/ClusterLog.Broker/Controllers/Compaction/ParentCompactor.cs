using System.Collections.Immutable;
using ClusterLog.Broker.Controllers.Compaction.Horizons;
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
    private OffsetMap? _keys;
    private long _until;

    public required IShards Shards { get; init; }

    public required TimeProvider Time { get; init; }

    public required CleanTable Clean { get; init; }

    /// <summary>Gets a descendant's keys from an offset on. The page does not advance if there are none.</summary>
    public required Func<GroupId, long, CancellationToken, Task<KeyPage>> ReadKeysAsync { get; init; }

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
            if (split > start && split <= cleanTo && !HasMore)
            {
                var group = topic.Partitions[descendant].Group;
                var next = await ReadAsync(group, read.GetValueOrDefault(descendant), split, cancellationToken);
                read = read.SetItem(descendant, next);
            }
        }

        var removed = _keys is null ? 0 : await TryRewriteAsync(_keys, cancellationToken);
        if (removed is not null)
        {
            Clean.SetDescendants(parent.Group, log.Life, read);
        }

        return removed ?? 0;
    }

    /// <summary>Maps a descendant's keys to the split offset, which supersedes all their records below it.</summary>
    /// <returns>Where the next run goes on.</returns>
    private async Task<long> ReadAsync(GroupId descendant, long from, long split, CancellationToken cancellationToken)
    {
        while (true)
        {
            var page = await ReadKeysAsync(descendant, from, cancellationToken);
            foreach (var (key, offset) in page.Keys)
            {
                _keys ??= map();
                _until = Math.Max(_until, split);
                if (!_keys.TryAdd(key, split))
                {
                    HasMore = true;
                    return offset;
                }
            }

            if (page.Next <= from)
            {
                return from;
            }

            from = page.Next;
        }
    }

    private async Task<long?> TryRewriteAsync(OffsetMap keys, CancellationToken cancellationToken)
    {
        // The keys are read first. A backup that takes its hold afterwards has them, and settings that are confirmed
        // afterwards held when they were written.
        var mayRewrite = await CatchUpAsync(GroupId.Metadata)
            && await CatchUpAsync(parent.Group)
            && await AskAsync(
                partition => partition.Trimmer.Holds.IsEmpty && ScheduledWork.FirstDeadOffset(partition) >= _until,
                cancellationToken);
        if (!mayRewrite)
        {
            return null;
        }

        var compactor = new PartitionCompactor(keys) { IsWanted = IsWanted };
        return await compactor.DropMappedAsync(log, _until, cancellationToken);

        Task<bool> CatchUpAsync(GroupId group) =>
            ReplicaRead.TryCatchUpAsync(Shards, group, Time).WaitAsync(cancellationToken);
    }

    private Task<T?> AskAsync<T>(Func<Partition, T> ask, CancellationToken cancellationToken) => Shards
        .AskAsync(parent.Group, shard => shard.Find(parent.Group)?.Machine is Partition found ? ask(found) : default)
        .WaitAsync(cancellationToken);
}
