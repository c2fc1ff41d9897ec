using System.Diagnostics.Metrics;
using ClusterLog.Broker.Controllers.Tiering;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.State.Partitions;
using ClusterLog.Broker.State.Tiering;
using ClusterLog.Raft;
using ClusterLog.Replication.Foundation.Features;
using ClusterLog.Simulation.Brokers;
using ClusterLog.Simulation.Invariants;
using ClusterLog.Simulation.Workload;
using ClusterLog.Simulation.Worlds;
using ClusterLog.Storage.Encryption;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace ClusterLog.Simulation.Tiering;

/// <summary>
/// Adds an object store that stalls, fails and corrupts uploads to the main world, and makes its topics tiered. One
/// broker's location is at times a bare mount point or a stale copy of the store. Checks
/// <see cref="Invariant.TieredRecordsAreKept"/>, and that orphans are deleted in the end.
/// </summary>
internal sealed class TieredWorld(World world) : IObserver
{
    public const string Name = "tiered";

    private readonly SortedDictionary<string, byte[]> _objects = new(StringComparer.Ordinal);
    private readonly Dictionary<GroupId, (LogIndex Applied, Term Term, RemoteManifest Manifest)> _newest = [];
    private readonly SimulatedRandom _random = ClusterWorkload.RandomOf(world, 9_000);
    private readonly SortedDictionary<string, byte[]> _bare = new(StringComparer.Ordinal);
    private (int Broker, SortedDictionary<string, byte[]>? Objects) _wrongMount;
    private long _remountAt;
    private int _objectsChecked;

    /// <summary>Whether any leader has had records that were only in the store.</summary>
    public bool HasOffloaded { get; private set; }

    /// <summary>The HOLDER files, by the id of their data directory.</summary>
    public Dictionary<long, long> Generations { get; } = [];

    public TieredKeys Keys => field ??= new(world, Direct);

    // Without delays or faults.
    private RemoteStore Direct => field ??=
        NewStore(new(() => _objects, static () => Task.CompletedTask), TimeProvider.System, NullLogger.Instance);

    public static WorkloadPlan Tier(WorkloadPlan plan) => plan with
    {
        Topics = [.. plan.Topics.Select(static (topic, i) => topic.IsKeyed ? topic : topic with
        {
            Config = topic.Config with { RemoteStorage = true, LocalRetentionBytes = 2 << 10, LocalRetentionMs = i == 0 ? 3_000 : TopicConfig.Unlimited },
        })],
    };

    public RemoteStore Connect(int broker, TimeProvider time, ILogger logger) =>
        NewStore(new(() => MountOf(broker), () => TravelAsync(time), Corrupt), time, logger);

    /// <summary>The batches of one object from an offset on, for the final check.</summary>
    public List<LogEntry> Read(GroupId group, RemoteManifest manifest, long offset) =>
    [
        .. Direct.OpenAsync(group, manifest.Find(offset)!, manifest.KeyOf(manifest.Find(offset)!), default).Result
            .ReadAllAsync(default).ToBlockingEnumerable()
            .Where(entry => entry.NextOffset > offset)
            .Select(static entry => entry with { Payload = entry.Payload.ToArray() }),
    ];

    public void OnStep(SimulatedBroker broker)
    {
        foreach (var replica in broker.Replicas)
        {
            Keys.OnStored(broker.Id, (replica.Machine as Partition)?.Remote);
            if (replica is not { IsReadyToServe: true, Machine: Partition { Address.Config.RemoteStorage: true } partition })
            {
                continue;
            }

            var (manifest, local, known) = (partition.Remote ?? RemoteManifest.Empty, replica.Log.FirstOffset, _newest.GetValueOrDefault(replica.Group));
            HasOffloaded |= local > partition.StartOffset;
            if (local > partition.StartOffset && (manifest.FirstOffset > partition.StartOffset || manifest.NextOffset < local))
            {
                throw Violation($"{partition.Address} starts at {partition.StartOffset} and its log at {local}, "
                    + $"but its objects hold {manifest.FirstOffset} to {manifest.NextOffset}");
            }

            if (replica.Applied > known.Applied)
            {
                _newest[replica.Group] = (replica.Applied, replica.Term, manifest);
                _objectsChecked = manifest == known.Manifest ? _objectsChecked : -1;
            }
        }

        if (_objectsChecked != _objects.Count && LiveKeys().FirstOrDefault(key => !_objects.ContainsKey(key)) is { } missing)
        {
            throw Violation($"{missing} is in the newest manifest and not in the store");
        }

        if (_objectsChecked < 0)
        {
            _newest.ToList().ForEach(one => Keys.Check(one.Key, one.Value.Manifest));
        }

        _objectsChecked = _objects.Count;
    }

    public string? MissingForLiveness(World _) => _objects.Keys.Except(LiveKeys())
        .Where(key => Direct.Parse(key) is var (group, id) && _newest[group].Manifest.IsFenced(id, _newest[group].Term))
        .Select(static key => $"orphan {key} is not deleted")
        .Concat(_newest.SelectMany(one => Keys.FindExposed(one.Key, one.Value.Manifest)))
        .FirstOrDefault();

    private IEnumerable<string> LiveKeys() => _newest.SelectMany(one => one.Value.Manifest.Segments.Select(segment => Direct.KeyOf(one.Key, segment.Id)));

    private SortedDictionary<string, byte[]> MountOf(int broker)
    {
        if (world.IsHealed)
        {
            // As an operator would. A restart on the wrong mount with a clock set back looks like a copy of the broker.
            _objects.Remove(Direct.Folder + "shared");
            return _objects;
        }

        if (world.Now >= _remountAt)
        {
            // With a single replica, no majority exists that could outvote the wrong mount.
            var isReplicated = world.Broker(broker).Life?.Metadata.Snapshot.Topics.Values
                .Where(static topic => topic.Config.RemoteStorage)
                .Min(static topic => (int?)topic.ReplicaCount) > 1;
            _remountAt = world.Now + _random.Between(100_000, 8_000_000);
            _wrongMount = (1 + (int)(world.Seed % (ulong)world.Brokers.Count), _random.Next(3) switch
            {
                0 when isReplicated => _bare,
                1 when isReplicated => new(_objects, StringComparer.Ordinal),
                _ => null,
            });
        }

        if (broker != _wrongMount.Broker || _wrongMount.Objects is not { } wrong)
        {
            return _objects;
        }

        // Brokers of 0.2.0 cannot be asked for an object, so a stale copy goes unnoticed until the upgrade (ADR 0038).
        var canAskPeers = world.Broker(broker).Life?.Metadata.Snapshot.FeatureLevel >= FeatureLevel.Resilience;
        return wrong == _bare || canAskPeers ? wrong : _objects;
    }

    // A stall outlasts elections, so that deposed leaders still upload and delete.
    private async Task TravelAsync(TimeProvider time)
    {
        await Task.Delay(TimeSpan.FromMilliseconds(_random.Between(1, !world.IsHealed && _random.Chance(30) ? 20_000 : 20)), time);
        if (!world.IsHealed && _random.Chance(20))
        {
            throw new IOException("The store is unreachable.");
        }
    }

    private void Corrupt(byte[] content) => content[_random.Next(content.Length)] ^= (byte)(!world.IsHealed && _random.Chance(100) ? 1 : 0);

    // Each store has its own failures, because the operator acts on them. Nobody reads the counts.
    private static Counter<long> Unread => SharedMetrics.Instance.Tiering.Uploaded;

    private RemoteStore NewStore(SimulatedObjectStore objects, TimeProvider time, ILogger logger) =>
        new(objects, static () => 1, new(static (_, _, _) => Unread), time, logger)
        {
            NewCipher = key => new DataCipher([key]) { DrawSalt = Keys.Fill },
        };

    private static ViolationException Violation(string message) => new(nameof(Invariant.TieredRecordsAreKept), message);
}
