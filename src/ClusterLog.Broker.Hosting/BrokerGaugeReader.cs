using ClusterLog.Broker.Controllers.Surveys;
using ClusterLog.Broker.Foundation.Telemetry;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.State.Schemas;
using ClusterLog.Replication.Peers;
using ClusterLog.Replication.Shards;

namespace ClusterLog.Broker.Hosting;

/// <summary>Reads the gauges of a broker's parts when metrics are scraped.</summary>
internal sealed class BrokerGaugeReader(BrokerParts parts, MetricsSurvey survey, CatchUpBudget catchUp)
{
    private readonly DateTimeOffset _startedAt = parts.Time.GetUtcNow();

    public BrokerGauges ReadGauges()
    {
        var replicas = parts.Health.Replicas;
        var metadata = parts.Metadata.Snapshot;
        return new BrokerGauges
        {
            Broker = parts.Options.BrokerId,
            StartedAt = _startedAt,
            CertificateExpiries = [.. parts.Certificates?.GetExpiries() ?? []],
            TlsReloadFailed = parts.Certificates?.ReloadError is not null,
            Clock = parts.Clock.Estimate,
            Groups = replicas.Groups,
            GroupsLimit = parts.Options.Topics.ReplicasPerBrokerMax,
            GroupsLed = replicas.Led,
            GroupsWithoutLeader = replicas.WithoutLeader,
            GroupsFailed = replicas.Failed,
            GroupsLost = parts.Health.Lost().Count,
            GroupsCatchingUp = parts.Health.CatchingUp,
            WithoutLeaderSeconds = parts.Health.WithoutLeaderFor.TotalSeconds,
            Lag = parts.Health.Lag,
            BytesWaiting = parts.Clients.BytesWaiting.Taken,
            RequestsInFlight = parts.ClientConnections.RequestsInFlight,
            WalState = (int)parts.Storage.Engines.Max(static engine => engine.State),
            WalBytes = parts.Storage.Sum(static figures => figures.WalBytesWritten),
            WalWrites = parts.Storage.Sum(static figures => figures.WalWrites),
            WalRecords = parts.Storage.Sum(static figures => figures.WalRecords),
            WalQueueBytes = parts.Storage.Sum(static figures => figures.WalQueueBytes),
            WalFiles = (int)parts.Storage.Sum(static figures => figures.WalFiles),
            SegmentBytes = parts.Storage.Sum(static figures => figures.SegmentBytesWritten),
            SegmentWrites = parts.Storage.Sum(static figures => figures.SegmentWrites),
            SegmentSyncSeconds = parts.Storage.Engines.Sum(static engine => engine.Counters.SegmentSyncSeconds),
            TailBytes = parts.Storage.Sum(static figures => figures.TailBytes),
            Memory = GaugeMemory(),
            PayloadBytesLost = parts.Payloads.LostBytes,
            ScrubbedBytes = parts.Storage.Sum(static figures => figures.ScrubbedBytes),
            DamageFound = parts.Storage.Sum(static figures => figures.DamageFound),
            Compaction = parts.Compactor.Counters,
            FeatureLevel = metadata.FeatureLevel,
            IsUpgradeHeld = FeatureGate.AwaitsFinalize(metadata),
            BrokenPaths = parts.Checks.Paths.Broken.Count(path => path.From == parts.Options.BrokerId),
            PartitionsOffline = CountOffline(metadata),
            GroupsDiverged = parts.Checks.Diverged,
            DivergenceFound = parts.Checks.Disputes.Found,
            Registry = GaugeSchemas(metadata.Schemas),
            Moves = metadata.ByGroup.Values.Count(static partition => partition.IsMoving),
            MovesStuck = parts.Moves.Findings?.StuckCount ?? 0,
            CatchUpBytes = catchUp.Used,
            CatchUpWaits = catchUp.Refusals,
            GroupsDamaged = parts.Storage.LostIdentities,
            ConsumerGroups = parts.Groups.Coordinators.Led,
            Traffic = parts.Clients.Traffic.Busiest(
                BrokerMetrics.ShownMax,
                metadata.Topics.ContainsKey,
                metadata.Topics.Values.Where(static topic => !topic.IsInternal).Select(static topic => topic.Name)),
            Survey = survey.Read(),
            Tenants = GaugeTenants(metadata),
            Directories = DirectoryGauges.Of(parts.Storage),
            Peers = [.. parts.Mesh.Status.Select(GaugePeer)],
        };
    }

    // No replica is left to report that such a partition has no leader.
    private int CountOffline(MetadataSnapshot metadata)
    {
        var connected = metadata.Brokers.Keys
            .Where(broker => broker == parts.Options.BrokerId || parts.Mesh.IsConnected(new(broker)))
            .ToList();
        if (connected.Count == metadata.Brokers.Count)
        {
            return 0;
        }

        return metadata.ByGroup.Values.Count(
            partition => connected.TrueForAll(broker => partition.RunningOn(broker).IsNone));
    }

    private static PeerGauges GaugePeer(PeerStatus peer) => new(
        peer.Peer.Value,
        peer.IsConnected,
        peer.Counters.BytesSent,
        peer.Counters.BytesReceived,
        peer.OutboundBytes,
        peer.Counters.DroppedNotConnected + peer.Counters.DroppedOutboundFull)
    {
        IsSaturated = peer.Link.IsSaturated,
        RoundTrip = peer.Link.RoundTrip,
    };

    private static (int, int, long, long) GaugeSchemas(SchemaStore store) =>
        (store.ById.Count, store.Subjects.Count, store.SizeBytes, SchemaStoreLimits.BytesMax);

    private TenantGauges[] GaugeTenants(MetadataSnapshot metadata)
    {
        var tenants = metadata.Security.Tenants;
        var gauges =
            from tenant in tenants.All
            let account = parts.Health.Sync.Tenants.Find(tenant)
            let usage = metadata.Census.Of(tenant).Usage with { StoredBytes = account?.Measured }
            select new TenantGauges(tenant.Name, usage, tenant.Limits, account?.Rejections ?? 0);
        return [.. gauges.OrderByDescending(static one => one.Fullness).Take(BrokerMetrics.ShownMax)];
    }

    private MemoryGauge[] GaugeMemory() =>
    [
        new("payloads", parts.Payloads.UsedBytes),
        new("payloads_free", parts.Payloads.FreeBytes),
        new("reads", parts.Reads.UsedBytes),
        new("reads_free", parts.Reads.FreeBytes),
        .. parts.Tiering is { Log.Memory: var cache } ? [new("remote_cache", cache.UsedBytes + cache.FreeBytes)] : Array.Empty<MemoryGauge>(),
        new("clients", parts.Clients.BytesBuffered.Taken),
        new("peers", parts.Mesh.Status.Sum(static peer => peer.OutboundBytes)),
    ];
}
