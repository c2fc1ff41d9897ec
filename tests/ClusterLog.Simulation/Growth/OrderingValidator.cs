using ClusterLog.Broker.Services;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.State.Partitions;

namespace ClusterLog.Simulation.Growth;

/// <summary>Checks no schema. It only keeps a batch behind its caller's earlier steps, as the real one does.</summary>
internal sealed class OrderingValidator : IBatchValidator
{
    public bool TryDefer(ServiceRequest request, ProduceWork work, Action<ProduceWork, ProduceReply> post)
    {
        request.Caller.Validations!.Add(work.Address.Group, () =>
        {
            post(work, request.ProduceReply);
            return Task.CompletedTask;
        });
        return true;
    }

    public bool Accepts(PartitionInfo partition, ReadOnlyMemory<byte> batch) => true;
}
