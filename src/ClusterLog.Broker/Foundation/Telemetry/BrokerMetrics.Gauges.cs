using System.Diagnostics.Metrics;

namespace ClusterLog.Broker.Foundation.Telemetry;

internal sealed partial class BrokerMetrics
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
        Gauge("groups", "{group}", "Groups with a replica here, group 0 included.", () => gauges.Read().Groups);
        Gauge("groups.led", "{group}", "Groups that this broker leads.", () => gauges.Read().GroupsLed);
        Gauge(
            "groups.without_leader", "{group}", "Groups whose leader is unknown.",
            () => gauges.Read().GroupsWithoutLeader);
        Gauge(
            "groups.failed", "{group}", "Replicas that stopped, since their data failed.",
            () => gauges.Read().GroupsFailed);
        Gauge(
            "produce.waiting", "By", "Bytes of produce requests accepted and not answered.",
            () => gauges.Read().BytesWaiting);
        Gauge(
            "requests.in_flight", "{request}", "Requests of clients that are not answered, those among them that wait for news.",
            () => gauges.Read().RequestsInFlight);
        ObserveProcess(gauges);
        ObserveReplication(gauges);
        ObserveStorage(gauges);
        ObserveMoves(gauges);
        ObserveCompaction(gauges);
        ObservePeers(gauges);
        Gauge(
            "consumer_groups", "{group}", "Consumer groups that this broker coordinates.", () => gauges.Read().ConsumerGroups.Groups);
        Gauge("consumer_groups.members", "{member}", "Members of the consumer groups that this broker coordinates.", () => gauges.Read().ConsumerGroups.Members);
        ObserveTopics(gauges);
        ObserveTroubles(gauges);
        ObserveGroupLags(gauges);
        ObserveQueues(gauges);
    }

    private void ObserveReplication(GaugeCache gauges)
    {
        Gauge(
            "groups.lost", "{group}", "Partitions whose only replica was here, and is lost.", () => gauges.Read().GroupsLost);
        Gauge(
            "groups.catching_up", "{group}", "Replicas that have not caught up with their leaders since the broker's start.",
            () => gauges.Read().GroupsCatchingUp);
        Gauge(
            "groups.under_replicated", "{group}", "Groups led here of which a voter is away, or is not fed entry after entry.",
            () => gauges.Read().Lag.UnderReplicated);
        _meter.CreateObservableGauge(
            Prefix + "groups.without_leader_for",
            () => gauges.Read().WithoutLeaderSeconds,
            "s",
            "For how long there has been a group whose leader is unknown.");
        _meter.CreateObservableGauge(
            Prefix + "follower.lag",
            () => gauges.Read().Lag.EntriesByBroker.Select(static lag =>
                new Measurement<long>(lag.Value, new KeyValuePair<string, object?>("peer", lag.Key))),
            "{entry}",
            "The most entries that a follower lacks of a group led here, by peer.");
        _meter.CreateObservableGauge(
            Prefix + "follower.lag_size",
            () => gauges.Read().Lag.BytesByBroker.Select(static lag =>
                new Measurement<long>(lag.Value, new KeyValuePair<string, object?>("peer", lag.Key))),
            "By",
            "About the most bytes that a follower lacks of a group led here, by peer.");
    }

    private void ObserveProcess(GaugeCache gauges)
    {
        _meter.CreateObservableGauge(
            Prefix + "start_time",
            () => gauges.Read().StartedAt.ToUnixTimeMilliseconds() / 1000.0,
            "s",
            "When the broker started, in seconds since 1970.");
        _meter.CreateObservableGauge(
            Prefix + "info",
            () => new Measurement<long>(
                1,
                new KeyValuePair<string, object?>("broker", gauges.Read().Broker),
                new KeyValuePair<string, object?>("version", BrokerVersion.Text)),
            "",
            "1, by the broker's id and version.");
    }

    private void ObserveMoves(GaugeCache gauges)
    {
        Gauge("moves", "{partition}", "Partitions of the cluster that move to other brokers.", () => gauges.Read().Moves);
        Gauge("feature.level", "", "The cluster's feature level, as this broker knows it.", () => gauges.Read().FeatureLevel);
        Total(
            "catchup.bytes", "By", "Bytes read from disk for replicas that are coming into their groups.",
            () => gauges.Read().CatchUpBytes);
        Total(
            "catchup.waits", "{read}", "Reads for such replicas that were put off, since as much is read as may be.",
            () => gauges.Read().CatchUpWaits);
    }

    private void ObserveCompaction(GaugeCache gauges)
    {
        Total(
            "compaction.runs", "{run}", "Runs of compaction that have ended well.",
            () => gauges.Read().Compaction?.Runs ?? 0);
        Total(
            "compaction.before", "By", "Bytes of closed segments before each run of compaction.",
            () => gauges.Read().Compaction?.BytesBefore ?? 0);
        Total(
            "compaction.after", "By", "Bytes of closed segments after each run of compaction.",
            () => gauges.Read().Compaction?.BytesAfter ?? 0);
        Total(
            "compaction.records", "{record}", "Records that compaction dropped, since a later one has their key.",
            () => gauges.Read().Compaction?.Superseded ?? 0);
        Total(
            "compaction.tombstones", "{record}", "Marks of deleted keys that compaction dropped.",
            () => gauges.Read().Compaction?.Tombstones ?? 0);
        _meter.CreateObservableGauge(
            Prefix + "compaction.tombstone_wait",
            () => gauges.Read().Compaction?.TombstoneWait.TotalSeconds ?? 0,
            "s",
            "The longest that marks of deleted keys have waited in a partition without its horizon moving.");
    }

    private void ObservePeers(GaugeCache gauges)
    {
        _meter.CreateObservableGauge(
            Prefix + "peer.connected",
            () => ByPeer(gauges, peer => peer.Connected ? 1 : 0),
            "",
            "1: connected, 0: not, by peer.");
        _meter.CreateObservableGauge(
            Prefix + "peer.queued",
            () => ByPeer(gauges, peer => peer.BytesQueued),
            "By",
            "Bytes that wait to be sent, by peer.");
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
            "Messages not sent, since the peer was down or its queue full, by peer.");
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
