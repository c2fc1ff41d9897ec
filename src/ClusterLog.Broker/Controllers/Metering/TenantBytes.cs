using ClusterLog.Broker.State.Accounts;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.State.Partitions;
using ClusterLog.Broker.State.Queues;
using ClusterLog.Broker.State.Retention;
using ClusterLog.Protocol.Serialization;
using ClusterLog.Replication.Shards;

namespace ClusterLog.Broker.Controllers.Metering;

/// <summary>Bytes of a tenant on a broker's disks. A row of its report.</summary>
/// <param name="Broker">The sender, or a broker that does not report, whose replicas the sender estimates.</param>
/// <param name="IsOnlyCopy">The partitions have no other replica from which to estimate them.</param>
/// <param name="Bytes">What the tenant has not deleted.</param>
/// <param name="DeletedBytes">What it has deleted, but is still on the disks.</param>
[WireRecord]
internal readonly partial record struct TenantBytes(
    string Tenant,
    int Broker,
    bool IsOnlyCopy,
    [WireField(Min = 0)] long Bytes,
    [WireField(Min = 0)] long DeletedBytes = 0)
{
    /// <summary>Measures a shard's replicas. On the shard's thread; does no I/O.</summary>
    /// <param name="silent">The brokers that do not report.</param>
    public static TenantBytes[] Survey(Shard shard, TenantTable tenants, IReadOnlySet<int> silent)
    {
        if (tenants.IsEmpty)
        {
            return [];
        }

        return Sum(Measure());

        IEnumerable<TenantBytes> Measure()
        {
            foreach (var replica in shard.Replicas)
            {
                if (replica is not { HasLeft: false, Machine: Partition { Address: var partition } state }
                    || partition.IsInternal
                    || tenants.Of(partition.Topic) is not { } tenant)
                {
                    continue;
                }

                var (self, onDisk) = (replica.Identity.Value, replica.Log.DiskBytes);
                var deleted = Math.Min(onDisk, MeasureDeleted(state, isLimited: tenant.Limits.StoredBytes > 0));
                var bytes = onDisk - deleted;
                yield return new(tenant.Name, self, IsOnlyCopy: partition.Replicas.Length == 1, bytes, deleted);
                if (silent.Count > 0 && FindEstimator(partition, silent) == self)
                {
                    foreach (var other in partition.Replicas)
                    {
                        if (silent.Contains(other.Value))
                        {
                            yield return new(tenant.Name, other.Value, IsOnlyCopy: false, bytes, deleted);
                        }
                    }
                }
            }
        }
    }

    /// <summary>Adds up the rows that differ only in their bytes.</summary>
    public static TenantBytes[] Sum(IEnumerable<TenantBytes> rows) =>
    [
        .. rows.GroupBy(static row => row with { Bytes = 0, DeletedBytes = 0 }).Select(static same => same.Key with
        {
            Bytes = same.Sum(static row => row.Bytes),
            DeletedBytes = same.Sum(static row => row.DeletedBytes),
        }),
    ];

    /// <summary>The bytes on disk of a replica's trimmed, acknowledged and expired records.</summary>
    /// <param name="isLimited">Whether it is worth looking for records acknowledged out of order.</param>
    private static long MeasureDeleted(Partition partition, bool isLimited)
    {
        var (log, config) = (partition.Replica.Log, partition.Address.Config);

        // The start offset and the freed ranges follow the acknowledgements only after a grace period.
        var queues = config is { HasRetention: true, DeletesAcked: true } && AckedRetention.Of(partition.Address) == 0
            && !partition.Address.ServedSubscriptions.IsEmpty ? partition.ExistingQueues : null;
        var start = Math.Max(partition.StartOffset, queues?.DoneTo ?? 0);
        if (start > 0 && start >= log.NextOffset)
        {
            return long.MaxValue;
        }

        // From -1, so that the first index step counts too.
        var bytes = start > 0 ? log.DiskBytesWithin(-1, start) : 0;
        var freed = isLimited && queues?.FindDoneBehind() is [_, ..] done
            ? partition.Freed.With(done.Take(RecordEstimator.RangesWeighedMax))
            : partition.Freed;
        return config.Cleanup.HasFlag(CleanupPolicy.Compact) ? bytes : bytes + freed.Ranges
            .Where(range => range.End > start)
            .Take(RecordEstimator.RangesWeighedMax)
            .Sum(range => log.DiskBytesWithin(Math.Max(start, range.First), range.End));
    }

    /// <summary>The one broker that estimates a partition's replicas on silent brokers; 0 if there is none.</summary>
    private static int FindEstimator(PartitionInfo partition, IReadOnlySet<int> silent)
    {
        foreach (var replica in partition.Replicas)
        {
            if (!silent.Contains(replica.Value))
            {
                return replica.Value;
            }
        }

        return 0;
    }
}
