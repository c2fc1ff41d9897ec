using ClusterLog.Broker.Controllers.Queues;
using ClusterLog.Broker.Services.Queues;
using ClusterLog.Broker.State.Queues;
using ClusterLog.Protocol.Messages;

namespace ClusterLog.Simulation.Workload;

/// <summary>
/// Translates what a client is given to the queue's own terms, which the invariants use. The low 32 bits of a client's
/// token are the index of the lease's entry.
/// </summary>
internal static class ClientLeases
{
    public static LeaseRead ToRead(ReceiveResult result) =>
        new(result.Batches, [.. result.Leases.Select(ToLease)], Surplus: []);

    public static QueueLease ToLease(LeasedRecords leased) =>
        new(leased.Offset, leased.Count, (uint)leased.Token, leased.Deliveries, leased.Failures)
        {
            IsSuspect = leased.IsSuspect,
        };
}
