using ClusterLog.Broker.Services.Fetching;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Protocol;
using ClusterLog.Replication.Foundation;
using ClusterLog.Replication.Foundation.Features;

namespace ClusterLog.Broker.Services.Logs;

/// <summary>Finds the ids for producers that a leader lacks in memory: the first, and old duplicates.</summary>
internal static class ProducedIds
{
    /// <summary>Makes a produce request report its record ids. If that cannot be, fails it and returns false.</summary>
    public static bool TryRequest(ServiceRequest request, Acks acks)
    {
        try
        {
            FeatureGate.Require(FeatureLevel.Streams, "reporting record ids", request.Services.Metadata);
            request.FindProducedIds = acks == Acks.All
                ? FindAsync
                : throw new BrokerException(ErrorCode.InvalidArgument, "Record ids are reported only with acks=all.");
            return true;
        }
        catch (BrokerException refusal)
        {
            request.FailWith(refusal);
            return false;
        }
    }

    /// <summary>The time of each offset's id; 0 if it is negative, or was deleted too long ago.</summary>
    private static async Task<long[]> FindAsync(ClientServices services, PartitionInfo address, long[] offsets)
    {
        await LogView.TrackAsync(services, address);
        var (search, times) = (new IdSearch(services, address), new long[offsets.Length]);
        for (var i = 0; i < offsets.Length; i++)
        {
            times[i] = offsets[i] < 0 ? 0 : await search.FindTimeAsync(offsets[i]);
        }

        return times;
    }
}
