using ClusterLog.Broker.Controllers.Compaction;
using ClusterLog.Broker.Controllers.Compaction.Horizons;
using ClusterLog.Broker.Controllers.Surveys;
using ClusterLog.Broker.State.Keys;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.State.Partitions;
using ClusterLog.Broker.State.Transactions;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Batches;
using ClusterLog.Raft;
using ClusterLog.Replication.Foundation;
using ClusterLog.Replication.Peers;
using ClusterLog.Replication.Shards;

namespace ClusterLog.Broker.Controllers.Growth;

/// <summary>
/// Lists the keys in the compacted part of a partition's log, for its ancestors' compaction. That part is committed,
/// and older than <c>compaction.lag.min</c>. Thread safe.
/// </summary>
internal sealed class CompactedKeys(
    IShards shards, IMetadataGroup metadata, CleanTable clean, ColdFetches cold, LeaderPaths paths)
{
    public static readonly PeerCall<KeyPageRequest, KeyPage> Call = new(116);

    private const int ReadBytes = 1 << 20;
    private const int KeysMax = 20_000;

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(5);

    /// <summary>The next page from the partition's leader. It does not advance if the leader did not answer.</summary>
    public async Task<KeyPage> AskAsync(KeyPageRequest request, CancellationToken cancellationToken)
    {
        var leader = paths.Leaders.LeaderOf(request.Group).Leader;
        var call = paths.For(Call, AnswerAsync, Timeout);
        return await call.TryAskAsync(leader, request, cancellationToken) ?? new([], request.From);
    }

    public async Task<KeyPage> AnswerAsync(KeyPageRequest request)
    {
        var from = request.From;
        var end = request.IncludesDirty ? long.MaxValue : clean.Of(request.Group).CleanTo;
        if (from >= end || !metadata.Snapshot.ByGroup.TryGetValue(request.Group, out var partition))
        {
            return new([], from);
        }

        var work = new FetchWork(partition, from, ReadBytes);
        shards.PostOrAbandon(partition.Group, work);
        var read = await work.Read;

        // Leaves the shard's thread.
        await Task.Yield();
        using var held = read.Held;
        if (read.Code != ErrorCode.None)
        {
            return new([], Math.Max(from, read.FirstOffset));
        }

        try
        {
            var entries = await cold.EntriesOfAsync(partition, read, from, ReadBytes);
            return Collect(entries, read.Aborted, from, end);
        }
        catch (Exception error) when (error is BrokerException or IOException)
        {
            // The fault is this replica's, and must not end the ancestor's compaction.
            return new([], from);
        }
    }

    private static KeyPage Collect(IReadOnlyList<LogEntry> entries, AbortedOffsets aborted, long from, long end)
    {
        List<LoggedKey> keys = [];
        foreach (var entry in entries.Where(static entry => entry.Kind == EntryKind.Data))
        {
            using var memory = new RecordMemory();
            if (!RecordBatchReader.TryOpen(aborted.Hide(entry), memory, out var reader).IsValid)
            {
                break;
            }

            while (reader.TryRead(out var record))
            {
                if (record.Offset >= end || keys.Count == KeysMax)
                {
                    return new(keys, Math.Min(record.Offset, end));
                }

                if (record.Offset >= from && record.Key is { } key)
                {
                    keys.Add(new(KeyDigest.Of(key.Span), record.Offset) { IsTombstone = record.Value is null });
                }
            }

            if (reader.Error is not null)
            {
                break;
            }

            from = Math.Clamp(entry.NextOffset, from, end);
        }

        return new(keys, from);
    }
}
