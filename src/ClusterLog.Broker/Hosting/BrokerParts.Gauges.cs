using ClusterLog.Broker.Controllers.Surveys;
using ClusterLog.Broker.Foundation.Telemetry;
using Microsoft.Extensions.Logging;

namespace ClusterLog.Broker.Hosting;

/// <content>What metrics show of the parts at the moment they are asked for.</content>
internal sealed partial class BrokerParts
{
    private DateTimeOffset _startedAt;

    /// <summary>What metrics show and nobody counts all the time.</summary>
    private MetricsSurvey Survey { get; set; } = null!;

    private LagReader Lags { get; set; } = null!;

    /// <summary>Once shards and clients are there, and before peers may ask.</summary>
    private void CreateSurvey(ILogger logger)
    {
        _startedAt = Time.GetUtcNow();
        Lags = new LagReader(Shards, Clients.ColdFetches, () => Metadata.Snapshot);
        Survey = new MetricsSurvey(
            Shards,
            new GroupLagSurvey(Options.BrokerId, Shards, Leaders, Mesh, Lags, Time),
            new QueueSurvey(Shards, Lags, () => Metadata.Snapshot, Time),
            Time,
            logger);
        Exporter.Prepare = Survey.RefreshAsync;
        foreach (var engine in Storage.Engines)
        {
            engine.Counters.OnWalSynced = Metrics.WalSynced;
        }
    }

    private BrokerGauges ReadGauges()
    {
        var replicas = Health.Replicas;
        var metadata = Metadata.Snapshot;
        return new BrokerGauges
        {
            Broker = Options.BrokerId,
            StartedAt = _startedAt,
            Groups = replicas.Groups,
            GroupsLed = replicas.Led,
            GroupsWithoutLeader = replicas.WithoutLeader,
            GroupsFailed = replicas.Failed,
            GroupsLost = Health.Lost().Count,
            GroupsCatchingUp = Health.CatchUp.Behind,
            WithoutLeaderSeconds = Health.WithoutLeaderFor.TotalSeconds,
            Lag = Health.Lag,
            BytesWaiting = Clients.BytesWaiting.Taken,
            RequestsInFlight = ClientConnections.RequestsInFlight,
            WalState = (int)Storage.Engines.Max(static engine => engine.State),
            WalBytes = Storage.Sum(static figures => figures.WalBytesWritten),
            WalWrites = Storage.Sum(static figures => figures.WalWrites),
            WalRecords = Storage.Sum(static figures => figures.WalRecords),
            WalQueueBytes = Storage.Sum(static figures => figures.WalQueueBytes),
            WalFiles = (int)Storage.Sum(static figures => figures.WalFiles),
            SegmentBytes = Storage.Sum(static figures => figures.SegmentBytesWritten),
            SegmentWrites = Storage.Sum(static figures => figures.SegmentWrites),
            SegmentSyncSeconds = Storage.Engines.Sum(static engine => engine.Counters.SegmentSyncSeconds),
            TailBytes = Storage.Sum(static figures => figures.TailBytes),
            Memory = GaugeMemory(),
            PayloadBytesLost = Payloads.LostBytes,
            ScrubbedBytes = Storage.Sum(static figures => figures.ScrubbedBytes),
            DamageFound = Storage.Sum(static figures => figures.DamageFound),
            Compaction = Compactor.Counters,
            FeatureLevel = metadata.FeatureLevel,
            Moves = metadata.ByGroup.Values.Count(static partition => partition.IsMoving),
            CatchUpBytes = CatchUp.Used,
            CatchUpWaits = CatchUp.Refusals,
            GroupsDamaged = Storage.LostIdentities,
            ConsumerGroups = Groups.Coordinators.Led,
            Traffic = Clients.Traffic.Busiest(BrokerMetrics.ShownMax, metadata.Topics.ContainsKey),
            Survey = Survey.Read(),
            Directories = DirectoryGauges.Of(Storage),
            Peers = [.. Mesh.Status.Select(peer => new PeerGauges(
                peer.Peer.Value,
                peer.IsConnected,
                peer.Counters.BytesSent,
                peer.Counters.BytesReceived,
                peer.OutboundBytes,
                peer.Counters.DroppedNotConnected + peer.Counters.DroppedOutboundFull))],
        };
    }
}
