using ClusterLog.Broker.Controllers.Surveys;
using ClusterLog.Broker.Foundation.Telemetry;
using ClusterLog.Broker.State.Machines;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Security;
using ClusterLog.Replication.Foundation;
using ClusterLog.Replication.Peers;
using ClusterLog.Replication.Shards;
using ClusterLog.Storage;

namespace ClusterLog.Broker.Services.Admin;

/// <summary>Describes this broker's data directories, and the metadata quorum.</summary>
internal sealed class ClusterStateService(ClientServices services)
{
    private static readonly TimeSpan QuorumTimeout = TimeSpan.FromSeconds(2);

    /// <param name="operation">The right on the cluster that the request needs.</param>
    public async Task<DataDirectory[]> ListDirectoriesAsync(ServiceRequest request, AclOperation operation)
    {
        request.Access.Cluster(operation);
        var byShard = await services.Shards.AskAllAsync(shard => ListReplicas(shard).ToArray());
        var replicas = byShard.SelectMany(static some => some)
            .ToLookup(static one => one.Directory, static one => one.Size);
        var working = services.Storage.Engines.Where(static engine => engine.Failure is null)
            .Select(static engine => engine.Directory).ToHashSet();
        return
        [
            .. DirectoryGauges.Of(services.Storage).Select(disk => new DataDirectory(
                Path.TrimEndingDirectorySeparator(Path.GetFullPath(disk.Directory)),
                !working.Contains(disk.Directory),
                disk.SizeBytes,
                disk.FreeBytes,
                [.. replicas[disk.Directory]])),
        ];
    }

    public async Task<QuorumState> DescribeQuorumAsync(ServiceRequest request)
    {
        request.Access.Cluster(AclOperation.Describe);
        var controller = services.Metadata.Leader;
        try
        {
            var quorum = controller.IsNone || controller.Value == services.Options.BrokerId
                ? await QuorumQuestion.DescribeAsync(services.Shards)
                : await QuorumQuestion.Call.AskAsync(
                    services.Peers, controller, new(), QuorumTimeout, request.Caller.Closed);
            return quorum is { Members.Count: > 0 }
                ? quorum
                : throw new BrokerException(
                    ErrorCode.MetadataNotAvailable, "There is no controller, or it runs an older version.");
        }
        catch (PeerUnavailableException error)
        {
            throw new BrokerException(
                ErrorCode.MetadataNotAvailable, $"The controller is unreachable: {error.Message}");
        }
    }

    private IEnumerable<(string Directory, ReplicaSize Size)> ListReplicas(Shard shard)
    {
        foreach (var replica in shard.Replicas)
        {
            if (replica is { HasLeft: false, Machine: IPartitionMachine { Address: { } partition } }
                && services.Storage.HomeOf(replica.Group) is StorageEngine home)
            {
                yield return (home.Directory, new(partition.Topic, partition.Partition, replica.Log.DiskBytes));
            }
        }
    }
}

/// <summary>A data directory. The byte counts are those of its file system; null if they cannot be read.</summary>
internal sealed record DataDirectory(
    string FullPath, bool HasFailed, long? TotalBytes, long? FreeBytes, ReplicaSize[] Replicas);

/// <summary>The bytes that a replica takes on the local disk.</summary>
internal readonly record struct ReplicaSize(string Topic, int Partition, long Bytes);
