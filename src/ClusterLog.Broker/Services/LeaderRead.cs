using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.State.Partitions;
using ClusterLog.Protocol;
using ClusterLog.Replication.Foundation;
using ClusterLog.Replication.Shards;

namespace ClusterLog.Broker.Services;

/// <summary>Linearizable reads: a majority confirms that this broker still leads the partition.</summary>
internal static class LeaderRead
{
    /// <summary>The end offset, which counts every record that was acknowledged before the call.</summary>
    public static Task<(ErrorCode Code, long Offset)> ReadLatestAsync(
        ClientServices services, PartitionInfo partition, bool isUncommitted)
    {
        var timeoutMs = (long)services.Options.Limits.ProduceTimeoutMax.TotalMilliseconds;
        var work = new LatestOffsetWork(partition, isUncommitted)
        {
            DeadlineMilliseconds = services.Time.GetMilliseconds() + timeoutMs,
        };
        services.Shards.PostOrAbandon(partition.Group, work);
        return work.Answer;
    }

    /// <summary>Completes once the local state includes everything that was acknowledged before the call.</summary>
    /// <exception cref="BrokerException">NotLeader, or another transient error.</exception>
    public static async Task ConfirmAsync(ClientServices services, PartitionInfo partition)
    {
        var (code, _) = await ReadLatestAsync(services, partition, isUncommitted: true);
        if (code != ErrorCode.None)
        {
            throw new BrokerException(
                code, $"Broker {services.Options.BrokerId} is not the confirmed leader of {partition}.")
            {
                Leader = services.Leaders.LeaderOf(partition.Group),
            };
        }
    }
}
