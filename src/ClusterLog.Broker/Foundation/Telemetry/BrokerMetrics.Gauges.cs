using System.Diagnostics.Metrics;

namespace ClusterLog.Broker.Foundation.Telemetry;

internal partial class BrokerMetrics
{
    /// <summary>
    /// Shows what the broker's parts count themselves. Called once, when they are all there.
    /// </summary>
    /// <param name="read">
    /// Called at each scrape, on its thread, at most once per <see cref="GaugeCache.AgeMax"/>; must not block. It may
    /// throw: the scrape then goes without these gauges.
    /// </param>
    /// <param name="time">The clock of <see cref="GaugeCache.AgeMax"/>.</param>
    public void Observe(Func<BrokerGauges> read, TimeProvider time)
    {
        var gauges = new GaugeCache(read, time);
        Gauge(
            "groups", "{group}", "Replicas on this broker, including the metadata log and coordinators.",
            () => gauges.Read().Groups);
        Gauge(
            "groups.limit", "{group}", "The most partition replicas that this broker takes.",
            () => gauges.Read().GroupsLimit);
        Gauge("groups.led", "{group}", "Replicas on this broker that are leaders.", () => gauges.Read().GroupsLed);
        Gauge(
            "groups.without_leader", "{group}", "Replicas on this broker with no known leader.",
            () => gauges.Read().GroupsWithoutLeader);
        Gauge(
            "groups.failed", "{group}", "Replicas stopped by a data failure.",
            () => gauges.Read().GroupsFailed);
        Gauge(
            "produce.waiting", "By", "Bytes of unanswered produce requests.",
            () => gauges.Read().BytesWaiting);
        Gauge(
            "requests.in_flight", "{request}", "Unanswered client requests, including long polls.",
            () => gauges.Read().RequestsInFlight);
        ObserveProcess(gauges);
        ObserveReplication(gauges);
        ObserveTls(gauges);
        ObserveClock(gauges);
        ObserveStorage(gauges);
        ObserveMoves(gauges);
        ObserveIncidents(gauges);
        ObserveCompaction(gauges);
        ObservePeers(gauges);
        ObserveSchemas(gauges);
        Gauge(
            "consumer_groups", "{group}", "Consumer groups that this broker coordinates.", () => gauges.Read().ConsumerGroups.Groups);
        Gauge("consumer_groups.members", "{member}", "Members of the consumer groups that this broker coordinates.", () => gauges.Read().ConsumerGroups.Members);
        ObserveTopics(gauges);
        ObserveTroubles(gauges);
        ObserveGroupLags(gauges);
        ObserveQueues(gauges);
        TenantGauges.Observe(_meter, Prefix, gauges);
    }

    private void ObserveSchemas(GaugeCache gauges)
    {
        Gauge("schemas", "{schema}", "Schema ids in the registry.", () => gauges.Read().Registry.Schemas);
        Gauge("schemas.subjects", "{subject}", "Subjects in the registry.", () => gauges.Read().Registry.Subjects);
        Gauge("schemas.size", "By", "Size of the registry, compressed.", () => gauges.Read().Registry.Bytes);
        Gauge("schemas.limit", "By", "Size at which registrations fail.", () => gauges.Read().Registry.BytesMax);
    }

    private void ObserveTls(GaugeCache gauges)
    {
        _meter.CreateObservableGauge(
            Prefix + "tls.expiry_timestamp",
            () => gauges.Read().CertificateExpiries.Select(static expiry =>
                new Measurement<long>(expiry.Seconds, new KeyValuePair<string, object?>("certificate", expiry.Certificate))),
            "s",
            "Unix time of the earliest expiry, by certificate: broker (its chain) or ca (the trusted CAs).");
        Gauge("tls.reload_failed", "", "1 while the TLS files on disk cannot be used.", () => gauges.Read().TlsReloadFailed ? 1 : 0);
    }

    private void ObserveClock(GaugeCache gauges)
    {
        _meter.CreateObservableGauge(
            Prefix + "clock.skew",
            () => gauges.Read().Clock.Skew / 1000.0,
            "s",
            "How far the local clock is ahead of the other brokers'; negative if behind, 0 within one second.");
        Gauge(
            "clock.majority", "", "1 while a majority of the brokers' clocks agree, else 0.",
            () => gauges.Read().Clock.HasMajority ? 1 : 0);
    }

    private void ObserveReplication(GaugeCache gauges)
    {
        Gauge(
            "groups.lost", "{group}",
            "Partitions that lost their only replica on this broker.", () => gauges.Read().GroupsLost);
        Gauge(
            "groups.catching_up", "{group}", "Replicas on this broker that are not in sync.",
            () => gauges.Read().GroupsCatchingUp);
        Gauge(
            "groups.under_replicated", "{group}",
            "Partitions led here, including internal logs, with a replica that is not in sync.",
            () => gauges.Read().Lag.UnderReplicated);
        _meter.CreateObservableGauge(
            Prefix + "groups.without_leader_for",
            () => gauges.Read().WithoutLeaderSeconds,
            "s",
            "Time for which some replica on this broker has had no known leader.");
        _meter.CreateObservableGauge(
            Prefix + "follower.lag",
            () => gauges.Read().Lag.EntriesByBroker.Select(static lag =>
                new Measurement<long>(lag.Value, new KeyValuePair<string, object?>("peer", lag.Key))),
            "{entry}",
            "Maximum follower lag in partitions led here, by peer.");
        _meter.CreateObservableGauge(
            Prefix + "follower.lag_size",
            () => gauges.Read().Lag.BytesByBroker.Select(static lag =>
                new Measurement<long>(lag.Value, new KeyValuePair<string, object?>("peer", lag.Key))),
            "By",
            "Estimated maximum follower lag in partitions led here, by peer.");
    }

    private void ObserveProcess(GaugeCache gauges)
    {
        _meter.CreateObservableGauge(
            Prefix + "start_time",
            () => gauges.Read().StartedAt.ToUnixTimeMilliseconds() / 1000.0,
            "s",
            "Broker start time as a Unix timestamp.");
        _meter.CreateObservableGauge(
            Prefix + "info",
            () => new Measurement<long>(
                1,
                new KeyValuePair<string, object?>("broker", gauges.Read().Broker),
                new KeyValuePair<string, object?>("version", BrokerVersion.Text)),
            "",
            "Always 1, by broker id and version.");
    }

    private void ObserveIncidents(GaugeCache gauges)
    {
        Gauge(
            "upgrade.held", "", "1 while all brokers are upgraded and a hold keeps the feature level, else 0.",
            () => gauges.Read().IsUpgradeHeld ? 1 : 0);
        Gauge(
            "partitions.offline", "{partition}", "Partitions with no replica here or on a connected broker.",
            () => gauges.Read().PartitionsOffline);
        Gauge(
            "paths.broken", "{path}", "Running brokers whose peer or client port this broker cannot reach.",
            () => gauges.Read().BrokenPaths);
        Gauge(
            "groups.diverged", "{group}", "Replicas here that differed from another at the last comparison.",
            () => gauges.Read().GroupsDiverged);
        Total(
            "divergence.found", "{group}", "Times that a replica here was found to differ from another.",
            () => gauges.Read().DivergenceFound);
    }

    private void ObserveMoves(GaugeCache gauges)
    {
        Gauge("moves", "{partition}", "Partition moves in progress in the cluster.", () => gauges.Read().Moves);
        Gauge(
            "moves.stuck", "{partition}", "Partition moves that cannot begin or continue. 0 except on the controller.",
            () => gauges.Read().MovesStuck);
        Gauge("feature.level", "", "Cluster feature level known to this broker.", () => gauges.Read().FeatureLevel);
        Total(
            "catchup.bytes", "By", "Bytes read from disk to fill new replicas.",
            () => gauges.Read().CatchUpBytes);
        Total(
            "catchup.waits", "{read}", "Reads for new replicas delayed by the throttle.",
            () => gauges.Read().CatchUpWaits);
    }

    private void ObserveCompaction(GaugeCache gauges)
    {
        Total(
            "compaction.runs", "{run}", "Successful compaction runs.",
            () => gauges.Read().Compaction?.Runs ?? 0);
        Total(
            "compaction.before", "By", "Bytes of closed segments before each run of compaction.",
            () => gauges.Read().Compaction?.BytesBefore ?? 0);
        Total(
            "compaction.after", "By", "Bytes of closed segments after each run of compaction.",
            () => gauges.Read().Compaction?.BytesAfter ?? 0);
        Total(
            "compaction.records", "{record}", "Superseded records removed by compaction.",
            () => gauges.Read().Compaction?.Superseded ?? 0);
        Total(
            "compaction.tombstones", "{record}", "Tombstones removed by compaction.",
            () => gauges.Read().Compaction?.Tombstones ?? 0);
        _meter.CreateObservableGauge(
            Prefix + "compaction.tombstone_wait",
            () => gauges.Read().Compaction?.TombstoneWait.TotalSeconds ?? 0,
            "s",
            "Longest time that a partition's tombstones have waited for its horizon to advance.");
    }

    private void ObservePeers(GaugeCache gauges)
    {
        _meter.CreateObservableGauge(
            Prefix + "peer.connected",
            () => ByPeer(gauges, peer => peer.Connected ? 1 : 0),
            "",
            "1 if connected, else 0, by peer.");
        _meter.CreateObservableGauge(
            Prefix + "peer.queued",
            () => ByPeer(gauges, peer => peer.BytesQueued),
            "By",
            "Bytes queued for sending, by peer.");
        _meter.CreateObservableCounter(
            Prefix + "peer.sent", () => ByPeer(gauges, peer => peer.BytesSent), "By", "Bytes sent, by peer.");
        _meter.CreateObservableCounter(
            Prefix + "peer.received",
            () => ByPeer(gauges, peer => peer.BytesReceived),
            "By",
            "Bytes received, by peer.");
        _meter.CreateObservableCounter(
            Prefix + "peer.dropped",
            () => ByPeer(gauges, peer => peer.MessagesDropped),
            "{message}",
            "Messages dropped because the peer was down or its queue full, by peer.");
        _meter.CreateObservableGauge(
            Prefix + "peer.saturated",
            () => ByPeer(gauges, peer => peer.IsSaturated ? 1 : 0),
            "",
            "1 if data has waited for the link for most of the last 5 s, else 0, by peer.");
        _meter.CreateObservableGauge(
            Prefix + "peer.round_trip",
            () => gauges.Read().Peers.Select(static peer => new Measurement<double>(
                peer.RoundTrip.TotalSeconds, new KeyValuePair<string, object?>("peer", peer.Peer))),
            "s",
            "Round trip of the link without queueing, by peer.");
    }

    private void Gauge(string name, string unit, string description, Func<long> read) =>
        _meter.CreateObservableGauge(Prefix + name, read, unit, description);

    private void Total(string name, string unit, string description, Func<long> read) =>
        _meter.CreateObservableCounter(Prefix + name, read, unit, description);

    private void Time(string name, string description, Func<double> read) =>
        _meter.CreateObservableCounter(Prefix + name, read, "s", description);

    private static IEnumerable<Measurement<long>> ByPeer(GaugeCache gauges, Func<PeerGauges, long> value) =>
        gauges.Read().Peers.Select(peer =>
            new Measurement<long>(value(peer), new KeyValuePair<string, object?>("peer", peer.Peer)));
}
