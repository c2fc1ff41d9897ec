using ClusterLog.Broker.State.Metadata;
using ClusterLog.Protocol;

namespace ClusterLog.Broker.Services.Producing;

/// <summary>Decides whether this broker accepts any batch for a partition now.</summary>
internal static class ProduceAdmission
{
    private const int ClosedRetryMs = 50;

    /// <summary>Fails the request and returns false if it does not.</summary>
    public static bool Admits(ClientServices services, ServiceRequest request, PartitionInfo partition)
    {
        if (services.IsStopping)
        {
            // A broker that stops has handed over what it led, and says to whom.
            var leader = services.Leaders.LeaderOf(partition.Group);
            request.Fail(
                services.OtherBroker(leader.Leader) is null ? ErrorCode.ShuttingDown : ErrorCode.NotLeader,
                $"Broker {services.Options.BrokerId} is stopping.",
                leader: leader);
            return false;
        }

        if (WriteCheck.RefuseRecords(services.Shards.Services, partition, services.Options.BrokerId) is { } refusal)
        {
            request.Fail(refusal.Code, refusal.Message, refusal.RetryAfterMs);
            return false;
        }

        // Holding the batch instead would block the parent's batches on the same connection.
        if (partition.IsClosed)
        {
            request.Fail(
                ErrorCode.LeaderNotAvailable,
                $"{partition} is new, and opens when producers have stopped writing its keys to its parent.",
                ClosedRetryMs);
            return false;
        }

        return true;
    }
}
