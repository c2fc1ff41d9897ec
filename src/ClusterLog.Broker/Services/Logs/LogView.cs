using ClusterLog.Broker.Services.Fetching;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.State.Partitions;
using ClusterLog.Broker.State.Transactions;
using ClusterLog.Protocol.Security;
using ClusterLog.Replication.Foundation.Features;

namespace ClusterLog.Broker.Services.Logs;

/// <summary>The readable part of a partition that has record ids, as of one moment on its leader.</summary>
/// <param name="End">The last stable offset.</param>
/// <param name="RecordBytes">The average size of a record.</param>
internal sealed record LogView(PartitionInfo Address, long First, long End, AbortedOffsets Aborted, long RecordBytes)
{
    /// <summary>Above <see cref="End"/> while a transaction is open.</summary>
    public long HighWatermark { get; private init; }

    /// <summary>Authorizes a call, and finds its partition.</summary>
    public static PartitionInfo Find(ServiceRequest request, PartitionKey key, AclOperation operation)
    {
        request.Access.Topic(key.Topic, operation);
        FeatureGate.Require(FeatureLevel.Streams, "using record ids", request.Services.Metadata);
        return request.Services.FindPartition(key);
    }

    /// <summary>
    /// A linearizable read, except behind a long transaction. The first one of a partition makes it track its ids.
    /// </summary>
    /// <param name="lastOffset">The highest offset that the caller needs.</param>
    public static async Task<LogView> OpenAsync(
        ServiceRequest request, PartitionInfo address, long lastOffset = long.MaxValue)
    {
        var services = request.Services;
        var view = await services.AskLeaderAsync(address, static (Partition led) => led.Ids is null ? null : Of(led))
            ?? await TrackAsync(services, address);
        if (view.End >= view.HighWatermark || view.End > lastOffset)
        {
            return view;
        }

        await TransactionWait.RunAsync(request, address, lastOffset);
        return await TrackAsync(services, address);
    }

    /// <summary>Makes the partition track its ids, unless it does. The view may then be stale.</summary>
    public static Task<LogView> TrackAsync(ClientServices services, PartitionInfo address) =>
        services.AskLeaderAsync<Partition, LogView>(address, Of, TrackIdsCommand.Propose);

    private static LogView Of(Partition partition) => new(
        partition.Address,
        partition.FirstOffset,
        LatestOffsetWork.EndOf(partition, isUncommitted: false),
        partition.Aborted,
        Math.Max(1, partition.SizeBytes / Math.Max(1, partition.SizedOffsets)))
    {
        HighWatermark = partition.HighWatermark,
    };
}
