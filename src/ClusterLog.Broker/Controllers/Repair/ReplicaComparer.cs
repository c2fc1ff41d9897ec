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
            var differing = await JudgeAsync(byGroup, setsAside: false);
            if (differing.Count > 0)
            {
                // Also before the repair, because a crash after it would lose the mark.
                foreach (var group in differing.Except(_diverged))
                {
                    if (!await TryMarkAsync(group, cancellationToken))
                    {
                        break;
                    }
                }

                diverged.UnionWith(await JudgeAsync(byGroup, setsAside: true));
            }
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

    private async Task<List<GroupId>> JudgeAsync(
        ILookup<GroupId, (int Broker, ReplicaChecksums Checksums)> byGroup, bool setsAside)
    {
        var kept = await shards.AskAllAsync(shard => Judge(shard, byGroup, setsAside));
        return [.. kept.SelectMany(static some => some)];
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

    /// <returns>The shard's replicas that differ from another, and were not set aside.</returns>
    private List<GroupId> Judge(
        Shard shard, ILookup<GroupId, (int Broker, ReplicaChecksums Checksums)> byGroup, bool setsAside)
    {
        List<GroupId> kept = [];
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
            if (!setsAside && !_diverged.Contains(replica.Group))
            {
                Interlocked.Increment(ref _found);
                _unmarked[replica.Group] = true;
                logger.ReplicasDiverged(replica.Name, brokers, divergence.Own.Offset);
            }

            if (isOutvoted && setsAside)
            {
                SetAside(replica, divergence, brokers);
            }
            else
            {
                kept.Add(replica.Group);
            }
        }

        return kept;
    }

    private static void SetAside(Replica replica, Divergence divergence, string brokers)
    {
        // The checksum does not say where the difference begins, so no record is reused.
        var expected = $"checksum {divergence.OtherChecksum:x8} at offset {divergence.Own.Offset}, as on {brokers}";
        replica.Fail(new CorruptLogException(
            replica.Group, StorageLayout.SegmentsFolder, 0, expected, $"{divergence.Own.Checksum:x8}")
        {
            LostFrom = GroupSalvage.AllAside,
        });
    }
}
