using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Broker.Services.Fetching;

/// <summary>What one partition has for a key.</summary>
/// <param name="Batch">A batch that contains the record at <paramref name="Offset"/>.</param>
[WireRecord]
internal sealed partial record LatestRecord(int Partition, long Offset, byte[] Batch)
{
    public static LatestRecord Deleted { get; } = new(Partition: -1, Offset: -1, []);

    public bool IsDeleted => Offset < 0;
}
