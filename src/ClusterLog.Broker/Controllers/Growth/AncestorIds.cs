using System.Collections.Concurrent;
using ClusterLog.Broker.State.Keys;
using ClusterLog.Broker.State.MessageIds;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Raft;
using ClusterLog.Replication.Foundation;
using ClusterLog.Replication.Foundation.Features;
using ClusterLog.Replication.Peers;
using ClusterLog.Replication.Shards;

namespace ClusterLog.Broker.Controllers.Growth;

/// <summary>
/// Looks for a batch's message ids in the partitions that had its keys before a growth, until the ids from before the
/// splits have expired. Thread safe.
/// </summary>
internal sealed class AncestorIds(IShards shards, IMetadataGroup metadata, LeaderPaths paths, TimeProvider time)
{
    public static readonly PeerCall<IdRequest, IdResponse> Call = new(115);

    private const int TimeoutMs = 2_000;

    /// <summary>Beyond this, all are forgotten, which costs each partition one more question.</summary>
    private const int ExpiredMax = 100_000;

    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(50);

    /// <summary>The partitions whose ancestors remember no id from before their splits.</summary>
    private readonly ConcurrentDictionary<GroupId, bool> _expired = new();

    public bool MustBeAskedFor(PartitionInfo partition) =>
        partition.HasParent
        && partition.Config.DeduplicationMs > 0
        && !_expired.ContainsKey(partition.Group)
        && metadata.Snapshot.FeatureLevel >= FeatureLevel.KeyedGrowth;

    /// <summary>Asks all ancestors at once. Never fails.</summary>
    public async Task<InheritedIds> FindAsync(PartitionInfo child, KeyDigest[] ids, long producerId)
    {
        var asking = child.Config.Splits!.AncestorsOf(child.Partition).Select(split =>
            AskAsync(metadata.Snapshot.FindPartition(child.Topic, split.Parent), split.Offset, ids, producerId));
        var responses = await Task.WhenAll(asking);
        Dictionary<int, OriginalRecord> originals = [];
        foreach (var response in responses)
        {
            if (response is not { IsKnown: true })
            {
                return InheritedIds.Unknown;
            }

            foreach (var original in response.Originals)
            {
                originals[original.Index] = original;
            }
        }

        if (Array.TrueForAll(responses, static response => response!.AreExpired))
        {
            NoteExpired(child.Group);
        }

        return new(originals);
    }

    public async Task<IdResponse> AnswerAsync(IdRequest request)
    {
        // A deposed leader may lack records below the split.
        if (!await ReplicaRead.TryCatchUpAsync(shards, request.Group, time, TimeoutMs))
        {
            return IdResponse.Unknown;
        }

        var work = new IdRequestWork(request);
        shards.PostOrAbandon(request.Group, work);
        return await work.Answer;
    }

    private async Task<IdResponse?> AskAsync(PartitionInfo? ancestor, long split, KeyDigest[] ids, long producerId)
    {
        if (ancestor is null)
        {
            return null;
        }

        try
        {
            return await paths.For(Call, AnswerAsync, TimeSpan.FromMilliseconds(TimeoutMs)).RetryAsync(
                ancestor.Group,
                new(ancestor.Group, split, producerId, ids),
                static response => response.IsKnown,
                (time, Pause, time.GetMilliseconds() + TimeoutMs),
                CancellationToken.None);
        }
        catch (Exception error) when (error is OperationCanceledException or ObjectDisposedException)
        {
            // The broker is stopping.
            return null;
        }
    }

    private void NoteExpired(GroupId child)
    {
        if (_expired.Count >= ExpiredMax)
        {
            _expired.Clear();
        }

        _expired[child] = true;
    }
}
