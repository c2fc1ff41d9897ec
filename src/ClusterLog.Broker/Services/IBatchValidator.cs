using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.State.Partitions;

namespace ClusterLog.Broker.Services;

/// <summary>Checks the content of batches for topics that ask for it. Thread safe.</summary>
internal interface IBatchValidator
{
    /// <summary>
    /// False if the batch can be posted now. Otherwise <paramref name="post"/> gets it later, after the caller's
    /// earlier batches for that partition. One call at a time for each caller.
    /// </summary>
    bool TryDefer(ServiceRequest request, ProduceWork work, Action<ProduceWork, ProduceReply> post);

    /// <summary>Checks a batch on the calling thread, against the metadata that this broker has.</summary>
    bool Accepts(PartitionInfo partition, ReadOnlyMemory<byte> batch);
}
