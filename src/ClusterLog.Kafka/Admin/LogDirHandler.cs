using ClusterLog.Broker.Services.Admin;
using ClusterLog.Kafka.Connections;
using ClusterLog.Kafka.Wire;
using ClusterLog.Protocol.Security;

namespace ClusterLog.Kafka.Admin;

/// <summary>Reports the sizes of this broker's replicas and disks.</summary>
internal sealed class LogDirHandler(ClusterStateService cluster)
{
    public async Task<DescribeLogDirsResponse> DescribeAsync(KafkaRequest request, DescribeLogDirsRequest body)
    {
        var (error, _, directories) = await request.CallAsync(
            KafkaErrors.OfCluster, call => cluster.ListDirectoriesAsync(call, AclOperation.Describe));
        var wanted = body.Topics is null ? null : NamedPartitions.Flatten(body.Topics).ToHashSet();
        return new(request.ThrottleMs, error, Array.ConvertAll(directories ?? [], one => Describe(one, wanted)));
    }

    /// <summary>Replicas cannot move between a broker's directories, so only their current one succeeds.</summary>
    public async Task<AlterReplicaLogDirsResponse> AlterAsync(KafkaRequest request, AlterReplicaLogDirsRequest body)
    {
        var (error, _, found) = await request.CallAsync(
            KafkaErrors.OfCluster, call => cluster.ListDirectoriesAsync(call, AclOperation.Alter));
        var directories = found ?? [];
        var homes = directories
            .SelectMany(static directory => directory.Replicas, static (directory, replica) => (directory, replica))
            .ToLookup(static one => (one.replica.Topic, one.replica.Partition), static one => one.directory.FullPath);
        var topics =
            from directory in body.Directories
            from replica in NamedPartitions.Flatten(directory.Topics)
            let result = Check(Path.TrimEndingDirectorySeparator(directory.Path), homes[replica].FirstOrDefault())
            group new AlterReplicaLogDirsResponse.Partition(replica.Partition, result) by replica.Topic into topic
            select new AlterReplicaLogDirsResponse.Topic(topic.Key, [.. topic]);
        return new(request.ThrottleMs, [.. topics]);

        KafkaError Check(string path, string? home) => error != KafkaError.None ? error
            : !Array.Exists(directories, one => one.FullPath == path) ? KafkaError.LogDirNotFound
            : home is null ? KafkaError.ReplicaNotAvailable
            : home == path ? KafkaError.None
            : KafkaError.PolicyViolation;
    }

    private static DescribeLogDirsResponse.LogDir Describe(DataDirectory directory, HashSet<(string, int)>? wanted)
    {
        if (directory.HasFailed)
        {
            return new(KafkaError.KafkaStorageError, directory.FullPath, [], -1, -1, IsCordoned: false);
        }

        var topics =
            from replica in directory.Replicas
            where wanted?.Contains((replica.Topic, replica.Partition)) != false
            orderby replica.Partition
            group new DescribeLogDirsResponse.Partition(replica.Partition, replica.Bytes, 0, IsFuture: false)
                by replica.Topic into topic
            select new DescribeLogDirsResponse.Topic(topic.Key, [.. topic]);
        var (total, usable) = (directory.TotalBytes ?? -1, directory.FreeBytes ?? -1);
        return new(KafkaError.None, directory.FullPath, [.. topics], total, usable, IsCordoned: false);
    }
}
