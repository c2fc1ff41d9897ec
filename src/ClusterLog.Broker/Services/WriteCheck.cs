using ClusterLog.Broker.Foundation;
using ClusterLog.Broker.Replication.Shards;
using ClusterLog.Protocol;
using ClusterLog.Raft;
using ClusterLog.Storage;
using ClusterLog.Storage.Foundation;

namespace ClusterLog.Broker.Services;

/// <summary>Whether this broker's disk takes more in for a group: else its leader refuses what would have to be written.</summary>
internal static class WriteCheck
{
    /// <summary>What a client is told to wait when the disk does not keep up.</summary>
    private const int BusyRetryMs = 50;

    /// <summary>What a client is told to wait when the disk is full.</summary>
    private const int FullRetryMs = 1000;

    /// <summary>Why nothing can be written, as it is told to clients; null where it can, and where the group is not here yet.</summary>
    /// <param name="storage">The broker's.</param>
    /// <param name="group">Whose log is to grow.</param>
    /// <param name="broker">This broker's id.</param>
    public static BrokerException? Refuse(StorageSet storage, GroupId group, int broker) => storage.HomeOf(group) switch
    {
        null => null,
        { State: StorageState.Ok } home when WritePressure.IsTooHigh(home) => new BrokerException(
            ErrorCode.TooManyRequests,
            $"{WritePressure.BytesInMemory(home)} bytes wait for the disk of broker {broker}; the limit is {WritePressure.BytesMax(home)}.",
            BusyRetryMs),
        { State: StorageState.Ok } => null,
        { State: StorageState.Full } => new BrokerException(
            ErrorCode.StorageFull, $"The disk of broker {broker} is full.", FullRetryMs),
        _ => new BrokerException(ErrorCode.StorageFailed, $"The disk of broker {broker} has failed."),
    };
}
