using System.Collections.Concurrent;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Protocol.Catalog;
using ClusterLog.Raft;
using ClusterLog.Replication.Foundation;
using ClusterLog.Replication.Peers;
using ClusterLog.Replication.Shards;
using ClusterLog.Storage.Damage;
using ClusterLog.Storage.Foundation;
using Microsoft.Extensions.Logging;

namespace ClusterLog.Broker.Controllers.Repair;

/// <summary>
/// Compares this broker's replicas with those of its peers. One that differs from an agreeing majority of the voters
/// is treated as corrupt, so it loses its identity and is rebuilt. Each broker judges only its own replicas. One round
/// at a time.
/// </summary>
internal sealed class ReplicaComparer(
    int self, Func<MetadataSnapshot> metadata, IShardSet shards, IPeerRequests peers, ILogger logger)
{
    /// <summary>Keeps each message and each turn of a shard short.</summary>
    private const int GroupsAtOnceMax = 500;

    public static readonly TimeSpan Timeout = TimeSpan.FromSeconds(5);

    // The groups whose divergence has yet to get its DivergenceMark. Shards add to it.
    private readonly ConcurrentDictionary<GroupId, bool> _unmarked = new();

    // Replaced whole, never changed.
    private volatile HashSet<GroupId> _diverged = [];
    private long _found;

    /// <summary>Commits a catalog change, or throws a <see cref="BrokerException"/>.</summary>
    public Func<CatalogChange, CancellationToken, Task> CommitAsync { get; set; } = static (_, _) => Task.CompletedTask;

    /// <summary>How many replicas differed from another in the last round, and were kept.</summary>
    public int Diverged => _diverged.Count;

    /// <summary>How many differences were found since the start.</summary>
    public long Found => Interlocked.Read(ref _found);

    public async Task RunOnceAsync(CancellationToken cancellationToken)
    {
        var snapshot = metadata();
        var held = snapshot.ByGroup.Values.Where(one => one.Replicas.Length > 1 && !one.ReplicaOn(self).IsNone);
        HashSet<GroupId> diverged = [];
        foreach (var chunk in held.Chunk(GroupsAtOnceMax))
        {
            var asked = snapshot.Brokers.Values.Where(one => one.BrokerId != self && one.AnswersChecks);
            var answers = await Task.WhenAll(asked.Select(one => AskAsync(one.BrokerId, chunk, cancellationToken)));
            var byGroup = answers.SelectMany(static some => some).ToLookup(static one => one.Checksums.Group);
            var verdicts = await shards.AskAllAsync(shard => Judge(shard, byGroup));
            var isOutvoted = verdicts.SelectMany(static some => some).ToLookup(static one => one.IsOutvoted);
            diverged.UnionWith(isOutvoted[false].Select(static one => one.Replica.Group));
            await Task.WhenAll(isOutvoted[true].Select(one => RepairAsync(one, cancellationToken)));
        }

        _diverged = diverged;
        await MarkEndedAsync(cancellationToken);
    }

    private async Task MarkEndedAsync(CancellationToken cancellationToken)
    {
        foreach (var group in _unmarked.Keys.Except(_diverged))
        {
            if (!await TryMarkAsync(group, cancellationToken))
            {
                // The next round tries again.
                return;
            }

            _unmarked.TryRemove(group, out _);
        }
    }

    private async Task<bool> TryMarkAsync(GroupId group, CancellationToken cancellationToken)
    {
        try
        {
            if (metadata().ByGroup.TryGetValue(group, out var partition))
            {
                await CommitAsync(DivergenceMark.Renew(partition), cancellationToken);
            }

            return true;
        }
        catch (BrokerException)
        {
            return false;
        }
    }

    private async Task RepairAsync(Verdict verdict, CancellationToken cancellationToken)
    {
        // Also before the repair, because a crash right after it would lose the mark.
        var replica = verdict.Replica;
        await TryMarkAsync(replica.Group, cancellationToken);
        await shards.AskAsync(replica.Group, shard =>
        {
            var isRunning = shard.Find(replica.Group) == replica && !replica.IsStopped;
            if (isRunning)
            {
                SetAside(replica, verdict.Divergence);
            }

            return isRunning;
        });
    }

    private async Task<IEnumerable<(int Broker, ReplicaChecksums Checksums)>> AskAsync(
        int broker, PartitionInfo[] partitions, CancellationToken cancellationToken)
    {
        GroupId[] shared = [.. partitions.Where(one => !one.ReplicaOn(broker).IsNone).Select(static one => one.Group)];
        if (shared.Length == 0)
        {
            return [];
        }

        var answer = await ChecksumQuestion.Call.TryAskAsync(
            peers, new(broker), new(shared), Timeout, cancellationToken);
        return answer?.Replicas.Select(one => (broker, one)) ?? [];
    }

    /// <returns>The shard's replicas that differ from another.</returns>
    private List<Verdict> Judge(Shard shard, ILookup<GroupId, (int Broker, ReplicaChecksums Checksums)> byGroup)
    {
        List<Verdict> verdicts = [];
        foreach (var others in byGroup)
        {
            var replica = shard.Find(others.Key);
            if (replica is null || ReplicaChecksums.Of(replica)?.Compare(others) is not { } divergence)
            {
                continue;
            }

            var voters = replica.Configuration.Voters.ToArray();
            var isOutvoted = 2 * voters.Count(voter => divergence.Brokers.Contains(voter.Value)) > voters.Length;
            var brokers = ReplicaText.Brokers(divergence.Brokers);
            if (!_diverged.Contains(replica.Group))
            {
                Interlocked.Increment(ref _found);
                _unmarked[replica.Group] = true;
                logger.ReplicasDiverged(replica.Name, brokers, divergence.Own.Offset);
            }

            verdicts.Add(new(replica, divergence, isOutvoted));
        }

        return verdicts;
    }

    private static void SetAside(Replica replica, Divergence divergence)
    {
        var brokers = ReplicaText.Brokers(divergence.Brokers);

        // The checksum does not say where the difference begins, so no record is reused.
        var expected = $"checksum {divergence.OtherChecksum:x8} at offset {divergence.Own.Offset}, as on {brokers}";
        replica.Fail(new CorruptLogException(
            replica.Group, StorageLayout.SegmentsFolder, 0, expected, $"{divergence.Own.Checksum:x8}")
        {
            LostFrom = GroupSalvage.AllAside,
        });
    }

    private sealed record Verdict(Replica Replica, Divergence Divergence, bool IsOutvoted);
}
