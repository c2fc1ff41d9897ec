using ClusterLog.Broker.Foundation.Telemetry;
using ClusterLog.Protocol.Messages;
using ClusterLog.Raft;
using ClusterLog.Replication.Shards;

namespace ClusterLog.Broker.Services.Admin;

/// <summary>Reads a broker's totals from its replicas and from the metrics that it keeps anyway.</summary>
internal static class SummaryReader
{
    private static readonly long[] LatencyBoundsUs = [.. ExportedInstrument.SecondsBounds.Select(static bound => (long)Math.Round(bound * 1e6))];

    public static async Task<StatusSummary> ReadAsync(ClientServices services)
    {
        var shards = await services.Shards.AskAllAsync(Count);
        var snapshot = services.Metadata.Snapshot;
        var disk = DirectoryGauges.Of(services.Storage).Where(static disk => disk.SizeBytes > 0)
            .OrderBy(static disk => (double?)disk.FreeBytes / disk.SizeBytes).FirstOrDefault();
        var latencies = Series("request_duration_seconds").OfType<HistogramSeries>()
            .Where(static series => series.Labels.EndsWith("Produce\"", StringComparison.Ordinal)).ToArray();
        return new(
            snapshot.Topics.Values.Count(static topic => !topic.IsInternal),
            snapshot.ByGroup.Count,
            shards.Sum(static shard => shard.Replicas),
            shards.Sum(static shard => shard.Leaders),
            shards.Sum(static shard => shard.UnderReplicated),
            shards.Sum(static shard => shard.Failed),
            shards.Sum(static shard => shard.Bytes),
            disk.FreeBytes ?? 0,
            disk.SizeBytes ?? 0,
            Total("produce_records_total"),
            Total("produce_bytes_total"),
            Total("fetch_records_total"),
            Total("fetch_bytes_total"),
            LatencyBoundsUs,
            [.. Enumerable.Range(0, LatencyBoundsUs.Length + 1).Select(bucket => latencies.Sum(series => series.CountOf(bucket)))]);

        IEnumerable<MetricSeries> Series(string name) => services.Exporter?.Find("clusterlog_broker_" + name) ?? [];

        long Total(string name) => (long)Series(name).OfType<ValueSeries>().Sum(static series => series.Value);
    }

    public static bool IsUnderReplicated(Replica replica) => replica.Leads && FollowerLag.Of(replica).Any(static lag => lag.IsMissing);

    private static (int Replicas, int Leaders, int UnderReplicated, int Failed, long Bytes) Count(Shard shard)
    {
        var total = (Replicas: 0, Leaders: 0, UnderReplicated: 0, Failed: 0, Bytes: 0L);
        foreach (var replica in shard.Replicas.Where(static replica => !replica.HasLeft && replica.Group != GroupId.Metadata))
        {
            total.Replicas++;
            total.Leaders += replica.Leads ? 1 : 0;
            total.UnderReplicated += IsUnderReplicated(replica) ? 1 : 0;
            total.Failed += replica.IsStopped ? 1 : 0;
            total.Bytes += replica.IsStopped ? 0 : replica.Log.BytesBehind(default);
        }

        return total;
    }
}
