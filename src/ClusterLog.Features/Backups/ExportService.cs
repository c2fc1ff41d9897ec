using ClusterLog.Broker.Services;
using ClusterLog.Broker.Services.Fetching;
using ClusterLog.Broker.State.Groups;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.State.Partitions;
using ClusterLog.Broker.State.Schemas;
using ClusterLog.Broker.State.Transactions;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Messages;
using ClusterLog.Protocol.Security;
using ClusterLog.Raft;
using ClusterLog.Replication.Foundation;
using ClusterLog.Replication.Shards;

namespace ClusterLog.Features.Backups;

/// <summary>The result of an <see cref="ExportStep"/>.</summary>
internal readonly record struct Exported(
    long Position = 0, long Horizon = 0, long SortedFrom = 0, long[]? Open = null, ReadOnlyMemory<byte> State = default, ExportedOffset[]? Offsets = null);

/// <summary>Reads state for a backup. The client orders the steps.</summary>
internal sealed class ExportService(ClientServices services)
{
    // Ends the search if dead letters form a cycle.
    private const int DepthMax = 8;

    public async Task<(ReadOnlyMemory<byte> State, bool IsEncrypted, int Groups, int Transactions,
        ExportedTopic[] Topics, int? OmittedSecrets)> ExportClusterAsync(ServiceRequest request, bool omitsSecrets)
    {
        BackupCalls.Authorize(request);
        request.AuditChange("cluster", "export the metadata for a backup");
        var snapshot = await BackupCalls.ReadLatestAsync(request);
        var topics = snapshot.Topics.Values
            .Where(topic => !topic.IsInternal && !topic.Config.IsRestoring && !QueueRules.IsTemporary(snapshot, topic))
            .ToList();
        var depths = DeadLetterDepths(topics);
        var (exported, omitted) = omitsSecrets ? BackupSecrets.Remove(snapshot) : (snapshot, 0);

        // The schemas are exported apart: they are read after the records, and would not fit into a restore's request.
        var nextSchemaId = SchemaStore.Empty with { NextId = snapshot.Schemas.NextId };
        return (
            MetadataSnapshotCodec.Encode(exported with { Schemas = nextSchemaId }),
            services.Options.Encryption.KeyFile.Length > 0,
            CountOf(InternalTopics.Groups),
            CountOf(InternalTopics.Transactions),
            [.. topics.Select(one => BackupCalls.Describe(one) with { Depth = depths.GetValueOrDefault(one.Name) })],
            omitsSecrets ? omitted : null);

        int CountOf(string name) => snapshot.Topics.GetValueOrDefault(name) is { IsInternal: true } topic ? topic.Partitions.Length : 0;
    }

    public async Task<Exported> ExportPartitionAsync(ServiceRequest request, PartitionKey key, ExportStep step, long holdId)
    {
        BackupCalls.Authorize(request);
        var target = await BackupCalls.FindAsync(request, key);
        if (!target.IsInternal)
        {
            request.Access.Topic(key.Topic, AclOperation.Read);
        }

        return await ((target.IsInternal ? target.Topic : null, step) switch
        {
            (null, ExportStep.Hold or ExportStep.Renew or ExportStep.Release) => HoldAsync(target, step, holdId),
            (null, ExportStep.Progress) => ReadProgressAsync(target),
            (null, ExportStep.End) => services.AskLeaderAsync<Partition, Exported>(target, ReadEnd),
            (InternalTopics.Groups, ExportStep.Progress) => services.AskLeaderAsync<GroupCoordinator, Exported>(target, ReadOffsets),
            (InternalTopics.Transactions, ExportStep.PauseCommits) => services.AskLeaderAsync(target, static (TransactionCoordinator one) =>
                one.TryPauseCommits() ? new Exported((long)one.Replica.Applied.Value) : throw new BrokerException(ErrorCode.TooManyRequests, "A transaction is still committing.")),
            (InternalTopics.Transactions, ExportStep.ResumeCommits) =>
                services.AskLeaderAsync(target, static (TransactionCoordinator one) => new Exported((long)one.ResumeCommits().Value)),
            _ => throw new BrokerException(ErrorCode.InvalidArgument, $"Step {step} does not apply to {target}."),
        });
    }

    private Task<Exported> HoldAsync(PartitionInfo target, ExportStep step, long id) => services.AskLeaderAsync(
        target,
        (Partition partition) => step == ExportStep.Release || partition.Trimmer.Holds.Contains(id)
            ? default(Exported)
            : throw new BrokerException(ErrorCode.InvalidArgument, $"The backup's hold on {target} has expired. Run the backup again."),
        (Partition partition, Proposal proposal) => partition.Replica.Propose(
            proposal,
            EntryKind.Command,
            offsetCount: 0,
            maxTimestamp: 0,
            new BackupHoldCommand(id, step == ExportStep.Release ? 0 : partition.UnixNow + BackupHolds.LifetimeMs, step == ExportStep.Renew).Encode()));

    private async Task<Exported> ReadProgressAsync(PartitionInfo target)
    {
        var (start, state, ids) = await services.AskLeaderAsync(
            target, static (Partition one) => (one.StartOffset, ImportCommand.Of(one).Encode(), one.Ids?.Export()));
        if (ids is { } draft)
        {
            var command = (ImportCommand)PartitionCommandCodec.Decode(state, out _)!;
            state = (command with { Ids = await new IdSearch(services, target).CompleteAsync(draft) }).Encode();
        }

        return new Exported(start, State: state);
    }

    private Exported ReadEnd(Partition partition) => new(
        partition.HighWatermark,
        HorizonOf(partition),
        partition.DeliveriesFrom,
        partition.Transactions?.Ledger.Open.SelectMany(static open => open.Work.Ranges).Order()
            .SelectMany(static range => new[] { range.First, range.End }).ToArray(),
        DivergenceMark.Read(services.Metadata.Snapshot, partition.Address));

    // An earlier backup of a parent may have a value whose tombstone has come and gone in a child.
    private static long HorizonOf(Partition partition) =>
        partition.Address is { HasChildren: true, Config.MayHaveCompacted: true }
            ? long.MaxValue
            : partition.Tombstones.Horizon.Pending;

    private static Exported ReadOffsets(GroupCoordinator coordinator) => new(Offsets: coordinator.ExportOffsets());

    private static Dictionary<string, int> DeadLetterDepths(List<TopicInfo> topics)
    {
        var depths = new Dictionary<string, int>(StringComparer.Ordinal);
        for (var depth = 1; depth <= DepthMax; depth++)
        {
            var targets = topics.SelectMany(static topic => topic.Subscriptions).Select(static one => one.Settings.DeadLetterTopic).ToHashSet();
            topics = topics.FindAll(topic => targets.Contains(topic.Name));
            topics.ForEach(topic => depths[topic.Name] = depth);
        }

        return depths;
    }
}
