using ClusterLog.Broker.Controllers.Metering;
using ClusterLog.Broker.Foundation.Telemetry;
using ClusterLog.Broker.State.Accounts;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Raft;
using ClusterLog.Replication.Foundation.Features;
using ClusterLog.Replication.Foundation.Threads;
using ClusterLog.Replication.Peers;
using ClusterLog.Replication.Shards;
using Microsoft.Extensions.Logging;

namespace ClusterLog.Broker.Controllers.Surveys;

/// <summary>
/// Surveys this broker's replicas and exchanges the result with its peers, so that every broker can say which replicas
/// are in sync, although only their leaders can tell, and how many bytes each tenant stores.
/// </summary>
internal sealed class SyncReporter : IAsyncDisposable
{
    /// <summary>The interval while a replica catches up, and the delay after a broker has come or gone.</summary>
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(250);

    /// <summary>The interval otherwise: a survey visits every replica.</summary>
    private static readonly TimeSpan IdleInterval = TimeSpan.FromSeconds(2);

    /// <summary>The least interval per partition, so that surveys of a large cluster take little CPU.</summary>
    private static readonly TimeSpan IntervalPerPartition = TimeSpan.FromMicroseconds(100);

    private static readonly TimeSpan SendTimeout = TimeSpan.FromSeconds(1);

    private readonly int _broker;
    private readonly IMetadataGroup _metadata;
    private readonly ShardSet _shards;
    private readonly IPeerRequests _peers;
    private readonly TimeProvider _time;
    private readonly Rounds _rounds;
    private Func<SyncReport> _describeSelf = null!;
    private volatile ReplicationLag _lag = ReplicationLag.None;
    private (BrokerFitness Fitness, int Replicas) _reported;
    private int[] _connected = [];
    private (TenantTable? Tenants, int Silent) _surveyed;
    private long _reportedAt;

    public SyncReporter(
        int broker, IMetadataGroup metadata, ShardSet shards, IPeerRequests peers, TimeProvider time, ILogger logger)
    {
        (_broker, _metadata, _shards, _peers, _time) = (broker, metadata, shards, peers, time);
        Table = new SyncTable(broker, peer => peers.IsConnected(new ReplicaId(peer)));
        Tenants = new TenantBytesTable(broker, time, logger);
        _rounds = new Rounds(Interval, time, ReportIfDueAsync, logger.SyncReportsEnded);
    }

    public SyncTable Table { get; }

    public TenantBytesTable Tenants { get; }

    /// <summary>How far the followers of this broker's leaders were behind at the last survey.</summary>
    public ReplicationLag Lag => _lag;

    /// <param name="describeSelf">Gives this broker's fitness, and the problems that its shards do not know of.</param>
    public void Start(Func<SyncReport> describeSelf)
    {
        _describeSelf = describeSelf;
        _rounds.Start();
    }

    /// <summary>Takes a peer's report. Any thread.</summary>
    public NoFields OnReport(ReplicaId peer, SyncReport report)
    {
        Table.Update(peer.Value, report);
        if (report.Tenants is { } rows)
        {
            Tenants.Update(peer.Value, rows);
        }

        return new();
    }

    public ValueTask DisposeAsync() => _rounds.DisposeAsync();

    private async Task ReportIfDueAsync(CancellationToken cancellationToken)
    {
        var snapshot = _metadata.Snapshot;
        var own = _describeSelf();
        int[] connected = [.. snapshot.Brokers.Keys.Where(broker => broker != _broker && Table.IsUp(broker))];
        var (tenants, silent) = (snapshot.Security.Tenants, Tenants.FindSilent(snapshot.Brokers.Keys));
        var hasChanged = (own.Fitness, own.Replicas.Count) != _reported || !connected.SequenceEqual(_connected)
            || !ReferenceEquals(tenants, _surveyed.Tenants) || (!tenants.IsEmpty && silent.Count != _surveyed.Silent);
        var age = _time.GetElapsedTime(_reportedAt);
        var isDue = age >= IntervalPerPartition * snapshot.ByGroup.Count
            && (age >= IdleInterval || Table.IsAnyCatchingUp);
        if (!hasChanged && !isDue)
        {
            Tenants.Refresh(tenants.All, CountLeaders(snapshot));
            return;
        }

        (_reported, _connected, _reportedAt) = ((own.Fitness, own.Replicas.Count), connected, _time.GetTimestamp());
        var shards = await _shards.AskAllAsync(shard => (
            Replication: new ReplicationSurvey(shard),
            Tenants: TenantBytes.Survey(shard, tenants, silent)));
        _lag = shards.Select(static shard => shard.Replication.Lag).Aggregate(static (left, right) => left + right);
        var report = own with
        {
            Replicas = [.. own.Replicas, .. shards.SelectMany(static shard => shard.Replication.OutOfSync)],

            // A broker that has not read its metadata yet must not report that its disks are empty.
            Tenants = tenants.IsEmpty ? null : TenantBytes.Sum(shards.SelectMany(static shard => shard.Tenants)),
        };
        Table.Update(_broker, report);
        Tenants.Update(_broker, report.Tenants ?? []);
        Tenants.Refresh(tenants.All, CountLeaders(snapshot));
        _surveyed = (tenants, silent.Count);
        if (snapshot.FeatureLevel >= FeatureLevel.Resilience)
        {
            // If one is lost, the next report replaces it.
            await Task.WhenAll(connected.Select(
                peer => SyncReport.Call.TryAskAsync(_peers, new(peer), report, SendTimeout, cancellationToken)));
        }
    }

    /// <summary>The most brokers that can lead each tenant's partitions at once.</summary>
    private static Dictionary<string, int> CountLeaders(MetadataSnapshot snapshot) => snapshot.Security.Tenants.All
        .Select(tenant => (tenant.Name, snapshot.Census.Of(tenant).Partitions))
        .Where(static one => one.Partitions > 0)
        .ToDictionary(static one => one.Name, one => (int)Math.Min(one.Partitions, snapshot.Brokers.Count));
}
