using ClusterLog.Broker.State.Partitions;

namespace ClusterLog.Broker.Services.Fetching;

/// <summary>Where a partition's records are.</summary>
/// <param name="FirstLocal">The first readable offset on this replica's disk.</param>
/// <param name="LastUploaded">The last offset in the object store; null if that has none.</param>
/// <param name="NextUpload">The first offset that is not uploaded yet; null if the topic is not tiered.</param>
internal sealed record TierOffsets(long FirstLocal, long? LastUploaded, long? NextUpload)
{
    /// <summary>Call on the partition's shard.</summary>
    public static TierOffsets Of(Partition partition)
    {
        var (first, uploadedTo) = (partition.FirstOffset, partition.Remote?.NextOffset ?? 0);
        return new(
            Math.Max(first, partition.Replica.Log.FirstOffset),
            uploadedTo > 0 ? uploadedTo - 1 : null,
            partition.Address.Config.RemoteStorage ? Math.Max(first, uploadedTo) : null);
    }
}
