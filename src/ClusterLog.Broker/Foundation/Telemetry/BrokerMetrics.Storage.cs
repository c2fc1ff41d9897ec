using System.Diagnostics.Metrics;

namespace ClusterLog.Broker.Foundation.Telemetry;

/// <content>Disks, and the memory before them.</content>
internal sealed partial class BrokerMetrics
{
    private void ObserveStorage(GaugeCache gauges)
    {
        Gauge("wal.state", "", "The highest of the data directories' states, of those that could be opened.", () => gauges.Read().WalState);
        Total("wal.bytes", "By", "Bytes written to the write-ahead log.", () => gauges.Read().WalBytes);
        Total(
            "wal.writes", "{write}", "Writes to the write-ahead log, each synced.", () => gauges.Read().WalWrites);
        Total(
            "wal.records", "{record}", "Entries written to the write-ahead log, and what is noted of groups beside them.",
            () => gauges.Read().WalRecords);
        Gauge("wal.queue", "By", "Bytes handed to the write-ahead log and not yet on disk.", () => gauges.Read().WalQueueBytes);
        Gauge(
            "wal.files", "{file}", "Write-ahead log files that recovery needs.", () => gauges.Read().WalFiles);
        Total("segments.bytes", "By", "Bytes written to segments.", () => gauges.Read().SegmentBytes);
        Total(
            "segments.writes", "{write}", "Writes to segments, each with its sync.", () => gauges.Read().SegmentWrites);
        Time("segments.sync", "Time spent in writes to segments and their syncs.", () => gauges.Read().SegmentSyncSeconds);
        Total("scrub.bytes", "By", "Bytes of stored data read through in the background.", () => gauges.Read().ScrubbedBytes);
        Total("damage.found", "{damage}", "Damages found in stored data.", () => gauges.Read().DamageFound);
        Gauge(
            "groups.damaged", "{group}", "Groups whose replica here was damaged, and has not come back as another yet.",
            () => gauges.Read().GroupsDamaged);
        Gauge("tail.size", "By", "Memory that holds the newest records.", () => gauges.Read().TailBytes);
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
            "payload.lost", "By", "Blocks of memory for payloads that were not used again, but left to the garbage collector.",
            () => gauges.Read().PayloadBytesLost);
    }

    private void ObserveDirectories(GaugeCache gauges)
    {
        _meter.CreateObservableGauge(
            Prefix + "directory.state",
            () => gauges.Read().Directories.Select(static at => ByDirectory(at, at.State)),
            "",
            "0: writing, 1: disk full, 2: a write or sync failed, 3: could not be opened, by data directory.");
        _meter.CreateObservableGauge(
            Prefix + "disk.free",
            () => gauges.Read().Directories.Where(static at => at.FreeBytes is not null)
                .Select(static at => ByDirectory(at, at.FreeBytes!.Value)),
            "By",
            "Free bytes of the disk, by data directory.");
        _meter.CreateObservableGauge(
            Prefix + "disk.size",
            () => gauges.Read().Directories.Where(static at => at.SizeBytes is not null)
                .Select(static at => ByDirectory(at, at.SizeBytes!.Value)),
            "By",
            "Bytes of the whole disk, by data directory.");
    }

    private static Measurement<long> ByDirectory(DirectoryGauges at, long value) =>
        new(value, new KeyValuePair<string, object?>("directory", at.Directory));
}
