using System.Diagnostics.Metrics;

namespace ClusterLog.Broker.Foundation.Telemetry;

/// <content>Disks, and the memory before them.</content>
internal partial class BrokerMetrics
{
    public TieringCounters Tiering { get; }

    private void ObserveStorage(GaugeCache gauges)
    {
        Gauge(
            "wal.state", "", "Highest directory state among the opened data directories.", () => gauges.Read().WalState);
        Total("wal.bytes", "By", "Bytes written to the write-ahead log.", () => gauges.Read().WalBytes);
        Total(
            "wal.writes", "{write}", "Fsynced writes to the write-ahead log.", () => gauges.Read().WalWrites);
        Total(
            "wal.records", "{record}", "Entries and Raft state records written to the write-ahead log.",
            () => gauges.Read().WalRecords);
        Gauge("wal.queue", "By", "Bytes queued for the write-ahead log.", () => gauges.Read().WalQueueBytes);
        Gauge(
            "wal.files", "{file}", "Write-ahead log files that recovery needs.", () => gauges.Read().WalFiles);
        Total("segments.bytes", "By", "Bytes written to segments.", () => gauges.Read().SegmentBytes);
        Total(
            "segments.writes", "{write}", "Fsynced writes to segments.", () => gauges.Read().SegmentWrites);
        Time("segments.sync", "Time spent writing and fsyncing segments.", () => gauges.Read().SegmentSyncSeconds);
        Total("scrub.bytes", "By", "Bytes verified by the background scrub.", () => gauges.Read().ScrubbedBytes);
        Total("damage.found", "{damage}", "Corruptions detected in stored data.", () => gauges.Read().DamageFound);
        Gauge(
            "groups.damaged", "{group}", "Corrupt local replicas that are waiting to be replaced.",
            () => gauges.Read().GroupsDamaged);
        Gauge("tail.size", "By", "Memory that caches the newest records.", () => gauges.Read().TailBytes);
        Gauge("tiered.size", "By", "Bytes in the object store, of partitions led here.", () => gauges.Read().Survey.RemoteBytes);
        Gauge(
            "tiered.overdue", "By", "Bytes past local retention and not uploaded, of partitions led here.", () => gauges.Read().Survey.OverdueBytes);
        ObservePayloads(gauges);
        ObserveDirectories(gauges);
    }

    private void ObservePayloads(GaugeCache gauges)
    {
        _meter.CreateObservableGauge(
            Prefix + "memory",
            () => gauges.Read().Memory.Select(static pool =>
                new Measurement<long>(pool.Bytes, new KeyValuePair<string, object?>("pool", pool.Name))),
            "By",
            "Memory of the broker's own pools and buffers, by pool.");
        Total(
            "payload.lost", "By", "Payload buffers left to the GC instead of being reused.",
            () => gauges.Read().PayloadBytesLost);
    }

    private void ObserveDirectories(GaugeCache gauges)
    {
        _meter.CreateObservableGauge(
            Prefix + "directory.state",
            () => gauges.Read().Directories.Select(static at => ByDirectory(at, at.State)),
            "",
            "0: healthy, 1: disk full, 2: write or fsync failed, 3: open failed, by data directory.");
        _meter.CreateObservableGauge(
            Prefix + "disk.free",
            () => gauges.Read().Directories.Where(static at => at.FreeBytes is not null)
                .Select(static at => ByDirectory(at, at.FreeBytes!.Value)),
            "By",
            "Free disk space, by data directory.");
        _meter.CreateObservableGauge(
            Prefix + "disk.size",
            () => gauges.Read().Directories.Where(static at => at.SizeBytes is not null)
                .Select(static at => ByDirectory(at, at.SizeBytes!.Value)),
            "By",
            "Disk capacity, by data directory.");
    }

    private static Measurement<long> ByDirectory(DirectoryGauges at, long value) =>
        new(value, new KeyValuePair<string, object?>("directory", at.Directory));
}
