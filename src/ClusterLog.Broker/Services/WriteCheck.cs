using ClusterLog.Broker.State.Metadata;
using ClusterLog.Protocol;
using ClusterLog.Replication.Foundation;
using ClusterLog.Replication.Shards;
using ClusterLog.Storage.Foundation;

namespace ClusterLog.Broker.Services;

/// <summary>
/// Decides whether a partition's leader accepts a write, by its own disk and those of the other replicas. Each method
/// returns the error for the client, or null. Metadata changes, trims and transaction markers are never refused.
/// </summary>
internal static class WriteCheck
{
    /// <summary>What a client is told to wait when the disk does not keep up.</summary>
    private const int BusyRetryMs = 50;

    /// <summary>What a client is told to wait when the disk is full.</summary>
    private const int FullRetryMs = 1000;

    /// <summary>For new records.</summary>
    public static BrokerException? RefuseRecords(ShardServices services, PartitionInfo partition, int broker) =>
        Refuse(services, partition, broker, DiskSpace.Ok);

    /// <summary>
    /// For dead letters and audit events: a queue cannot drain past a record whose letter is not written.
    /// </summary>
    public static BrokerException? RefuseLetters(ShardServices services, PartitionInfo partition, int broker) =>
        Refuse(services, partition, broker, DiskSpace.Full);

    /// <summary>For leases, acknowledgements and offset commits.</summary>
    public static BrokerException? RefuseProgress(ShardServices services, PartitionInfo partition, int broker) =>
        Refuse(services, partition, broker, DiskSpace.ReserveLow);

    private static BrokerException? Refuse(
        ShardServices services, PartitionInfo partition, int broker, DiskSpace atMost)
    {
        if (services.Storage.HomeOf(partition.Group) is not { } home)
        {
            return null;
        }

        if (home.State == StorageState.Failed)
        {
            return new BrokerException(ErrorCode.StorageFailed, $"The disk of broker {broker} has failed.");
        }

        var fullBroker = home.Space > atMost ? broker : FindFullFollower(services, partition, broker, atMost);
        if (fullBroker is not null)
        {
            // A follower answers NotLeader instead, which sends the client to a broker that may have space.
            var leader = services.Leaders.LeaderOf(partition.Group).Leader;
            return leader.IsNone || leader.Value == broker
                ? new BrokerException(ErrorCode.StorageFull, $"The disk of broker {fullBroker} is full.", FullRetryMs)
                : null;
        }

        if (home.Space != DiskSpace.Ok || !WritePressure.IsTooHigh(home))
        {
            return null;
        }

        var (waiting, limit) = (WritePressure.BytesInMemory(home), WritePressure.BytesMax(home));
        return new BrokerException(
            ErrorCode.TooManyRequests,
            $"{waiting} bytes are waiting to be written to the disk of broker {broker}; the limit is {limit}.",
            BusyRetryMs);
    }

    /// <summary>A broker without enough space, if the remaining replicas are no majority.</summary>
    private static int? FindFullFollower(ShardServices services, PartitionInfo partition, int broker, DiskSpace atMost)
    {
        int? full = null;
        var available = 0;
        foreach (var replica in partition.Replicas)
        {
            if (services.PeerDisks.SpaceOf(replica, partition.Group) > atMost)
            {
                full = replica.Value;
            }
            else if (replica.Value == broker || services.Peers.IsConnected(replica))
            {
                available++;
            }
        }

        return available > partition.Replicas.Length / 2 ? null : full;
    }
}
