using ClusterLog.Broker.Services;
using ClusterLog.Broker.Services.Admin;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.State.Partitions;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Messages;
using ClusterLog.Replication.Foundation;
using ClusterLog.Replication.Foundation.Features;

namespace ClusterLog.Features.Backups;

/// <summary>What exports and imports share.</summary>
internal static class BackupCalls
{
    /// <summary>A backup holds password verifiers and a restore adds users, so both need the right to manage accounts.</summary>
    public static void Authorize(ServiceRequest request)
    {
        new SecurityService(request.Services).AuthorizeChange(request);
        FeatureGate.Require(FeatureLevel.ObjectStorage, "an online backup or restore", request.Services.Metadata);
    }

    /// <summary>The metadata with every change committed so far. Commits a harmless entry, which works on any broker.</summary>
    public static Task<MetadataSnapshot> ReadLatestAsync(ServiceRequest request) => ChangeAsync(request, new AllocateProducerIdsCommand(1));

    public static Task<MetadataSnapshot> ChangeAsync(ServiceRequest request, MetadataCommand command) =>
        request.Services.MetadataService.ChangeAsync(command, "The change is committed", request.Services.AdminTimeout(0), request.Caller.Closed);

    /// <summary>Includes coordinators and topics that are being restored. An unknown topic really is deleted.</summary>
    public static async Task<PartitionInfo> FindAsync(ServiceRequest request, PartitionKey key)
    {
        var metadata = request.Services.Metadata;
        if ((Find(metadata.Snapshot) ?? Find(await ReadLatestAsync(request))) is { } found)
        {
            return found;
        }

        var (code, message) = metadata.UnknownPartition(key.Topic, key.Partition, key.TopicId);

        // Clients retry a mismatch, in case the broker lags. This one has the latest metadata, so the topic is gone.
        throw new BrokerException(code == ErrorCode.TopicIdMismatch ? ErrorCode.UnknownTopic : code, message);

        PartitionInfo? Find(MetadataSnapshot snapshot) => snapshot.FindPlaced(key.Topic, key.Partition, key.TopicId);
    }

    public static ExportedTopic Describe(TopicInfo topic) => new(topic.Name, topic.Id, (long)topic.CreatedAt.Value, topic.Partitions.Length, Depth: 0);
}
