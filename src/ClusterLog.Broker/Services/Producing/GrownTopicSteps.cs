using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.State.Partitions;

namespace ClusterLog.Broker.Services.Producing;

/// <summary>What a valid batch for a topic that has grown goes through, on its connection's thread.</summary>
internal static class GrownTopicSteps
{
    /// <summary>Looks for keys that have moved to a child.</summary>
    public static void WatchKeys(ServiceRequest request, ProduceWork work, GrowthStep step, bool isFromKafka)
    {
        // A front end that wants record ids places the records by hash ranges, which are not known here.
        var (caller, services) = (request.Caller, request.Services);
        if (request.FindProducedIds is not null && caller.ForwardedHost is not null)
        {
            return;
        }

        services.StaleWrites.Observe(work.Address, step, work.Batch, caller, isFromKafka, !caller.LearnsCountLate);
    }

    /// <summary>Makes this batch, and the caller's later ones for the partition, wait for the answer.</summary>
    public static void AskAncestors(ServiceRequest request, ProduceWork work)
    {
        if (work.MessageIds is not { } ids || !request.Services.AncestorIds.MustBeAskedFor(work.Address))
        {
            return;
        }

        var finding = request.Services.AncestorIds.FindAsync(work.Address, ids, work.Header.ProducerId);
        (request.Caller.Validations ??= new()).Add(work.Address.Group, async () => work.Inherited = await finding);
    }
}
