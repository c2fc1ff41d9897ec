using System.Buffers;
using ClusterLog.Broker.Controllers.Tiering;
using ClusterLog.Broker.Services;
using ClusterLog.Broker.Services.Groups;
using ClusterLog.Broker.State.Groups;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.State.Partitions;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Batches;
using ClusterLog.Protocol.Messages;
using ClusterLog.Protocol.Text;
using ClusterLog.Replication.Foundation;
using ClusterLog.Replication.Foundation.Features;
using ClusterLog.Replication.Shards;
using ClusterLog.Storage.Payloads;

namespace ClusterLog.Features.Backups;

/// <summary>Restores a backup. Every call may be repeated, and changes no topic that is in use.</summary>
internal sealed class ImportService(ClientServices services)
{
    private const int CommandsPerCallMax = 64;

    public static RestorePlan Plan(ServiceRequest request, long id, ReadOnlySequence<byte> state, IEnumerable<string> topics, string newName, int replicas)
    {
        BackupCalls.Authorize(request);
        try
        {
            var plan = new RestorePlan(id, MetadataSnapshotCodec.Decode(state.ToArray()), topics.ToHashSet(), newName, replicas);
            FeatureGate.Require(plan.Source.FeatureLevel, "this backup", request.Services.Metadata);
            plan.Validate();
            var isTiered = plan.Names.Any(name => plan.Source.Topics[name].Config.RemoteStorage);
            TopicConfigText.RequireSupported(new() { RemoteStorage = isTiered }, request.Services.Options);
            return plan;
        }
        catch (Exception error) when (error is InvalidDataException or FeatureLevelException)
        {
            throw new BrokerException(ErrorCode.InvalidArgument, $"This broker cannot read the backup's metadata. {error.Message}");
        }
    }

    public static async Task<(int Pending, long Version, ExportedTopic[] Topics, string[] Warnings)> RestoreAsync(ServiceRequest request, RestorePlan plan, bool finishes)
    {
        request.AuditChange(
            plan.IsWhole ? "cluster" : $"topic:{plan.NewName}",
            $"{(finishes ? "finish" : "start")} restoring {HumanFormat.Count(plan.Names.Count, "topic")}");
        var target = await BackupCalls.ReadLatestAsync(request);
        if (!finishes)
        {
            plan.RequireRoom(target);
        }
        else if (plan.Created(target).Count() < plan.Names.Count)
        {
            throw new BrokerException(ErrorCode.UnknownTopic, "A topic was deleted during the restore. Run the restore again.");
        }

        var nowMs = ExpiryRules.TimeFor(target, request.Services.Clock.LatestMs);
        var commands = finishes ? [plan.Finish with { NowMs = nowMs }] : plan.Pending(target).ToList();
        foreach (var command in commands.Take(CommandsPerCallMax))
        {
            var hasTenants = !target.Security.Tenants.IsEmpty;
            target = await BackupCalls.ChangeAsync(request, command with { IgnoresTenantLimits = hasTenants });
        }

        var omissions = new RestoreOmissions(plan, target)
        {
            PushDestinations = request.Services.Options.Push.AllowedDestinations,
            LinkSources = request.Services.Options.Links.AllowedSources,
        };
        return (
            Math.Max(0, commands.Count - CommandsPerCallMax),
            (long)target.Version.Value,
            [.. plan.Created(target).Select(BackupCalls.Describe)],
            finishes || commands.Count > CommandsPerCallMax ? [] : [.. omissions.All()]);
    }

    /// <summary>Copies the bytes before it first waits. Returns the partition's next offset.</summary>
    public async Task<long> ImportAsync(
        ServiceRequest request,
        PartitionKey key,
        long version,
        IReadOnlyList<ReadOnlySequence<byte>> batches,
        ReadOnlySequence<byte> state,
        long sortedFrom,
        bool keepsAges)
    {
        BackupCalls.Authorize(request);
        var topic = FindRestoring(key, version);
        var target = topic.Partitions[key.Partition];
        if (WriteCheck.RefuseRecords(services.Shards.Services, target, services.Options.BrokerId) is { } refusal)
        {
            throw refusal;
        }

        var command = state.IsEmpty ? null
            : PartitionCommandCodec.Decode(state.ToArray(), out var error) is ImportCommand read && sortedFrom >= 0 ? read.For(topic) with { SortedFrom = sortedFrom }
            : throw new BrokerException(ErrorCode.InvalidArgument, $"The state of {target} is invalid. {error}");
        RequireLevelOfQueues(command);
        if (command is not null && (!keepsAges || services.Metadata.Snapshot.FeatureLevel < FeatureLevel.Resilience))
        {
            command = command with { Times = null };
        }

        if (command?.Ids is not null)
        {
            FeatureGate.Require(FeatureLevel.Streams, "restoring record ids", services.Metadata);
        }

        var copies = new Memory<byte>[batches.Count];
        request.Weigh(batches.Sum(static batch => batch.Length));
        try
        {
            for (var i = 0; i < copies.Length; i++)
            {
                copies[i] = services.Payloads.Rent((int)batches[i].Length);
                batches[i].CopyTo(copies[i].Span);
                Validate(copies[i].Span, target);
            }

            return await services.AskLeaderAsync<Partition, long>(
                target,
                static partition => partition.HighWatermark,
                (partition, proposal) => Propose(partition, proposal, copies, command));
        }
        finally
        {
            Array.ForEach(copies, static unused => PayloadSlice.Discard(unused));
        }
    }

    public async Task ImportOffsetsAsync(ServiceRequest request, IReadOnlyList<ExportedOffset> offsets)
    {
        BackupCalls.Authorize(request);
        if (offsets is not [{ Group: var group }, ..] || offsets.Any(one => one.Group != group || one.Offset < 0))
        {
            throw new BrokerException(ErrorCode.InvalidArgument, "Expected offsets of 0 or more for one group.");
        }

        request.AuditChange($"group:{group}", $"restore {HumanFormat.Count(offsets.Count, "committed offset")}");
        var committed = offsets.Select(one => new CommittedOffset(
            one.Topic, (long)FindRestoring(new(one.Topic, one.Partition), one.TopicCreatedAt).CreatedAt.Value, one.Partition, Epoch: 0, one.Offset, one.Metadata)).ToArray();
        await new GroupService(services).FindCoordinatorAsync(request, group, timeoutMs: 0);
        var router = new GroupRouter(services);
        await router.AskAsync(new ChangeGroupWork(router.FindWritable(group), machine => new CommitCommand(group, string.Empty, machine.UnixNow, machine.Limits, [.. committed]))
        {
            DeadlineMilliseconds = router.Deadline(0),
        });
        if (offsets[0].IsPaused)
        {
            FeatureGate.Require(FeatureLevel.Operations, "restoring a paused group", services.Metadata);
            await new PauseLink(services).AskAsync(new(group, PauseAction.Pause, TimeoutMs: 0), request.Caller.Closed);
        }
    }

    private void RequireLevelOfQueues(ImportCommand? command)
    {
        if (command is { Queues.HasPending: true })
        {
            FeatureGate.Require(FeatureLevel.Streams, "restoring named consumers", services.Metadata);
        }

        if (command?.Queues.Delays is not null)
        {
            FeatureGate.Require(FeatureLevel.Letters, "restoring cancelled or rescheduled records", services.Metadata);
        }
    }

    private static void Propose(Partition partition, Proposal proposal, Memory<byte>[] batches, ImportCommand? state)
    {
        // The state ends a partition's import. It waits for the uploads, or finished partitions would fill the disk.
        if (TieringPlan.RestoreBacklogOf(partition, isLast: state is not null) is > 0 and var bytes)
        {
            proposal.Fail(
                ErrorCode.TooManyRequests, $"{partition.Address} has {bytes} bytes that wait for the object store.");
            return;
        }

        PartitionImport.Propose(partition, proposal, batches, state);
    }

    private TopicInfo FindRestoring(PartitionKey key, long version)
    {
        var snapshot = services.Metadata.Snapshot;
        return (long)snapshot.Version.Value < version ? throw new BrokerException(ErrorCode.MetadataNotAvailable, "This broker does not know the restore yet.")
            : snapshot.FindPlaced(key.Topic, key.Partition, key.TopicId) is { Config.IsRestoring: true } ? snapshot.Topics[key.Topic]
            : throw new BrokerException(ErrorCode.InvalidArgument, $"{key.Topic}/{key.Partition} is not being restored.");
    }

    private static void Validate(ReadOnlySpan<byte> batch, PartitionInfo target)
    {
        _ = RecordBatchHeader.TryRead(batch, out var header);
        var problem = PartitionImport.FindProblem(batch, header)
            ?? (header.Attributes.IsKafka ? "it has record format 1, and backups hold only native batches" : null);
        if (problem is not null)
        {
            throw new BrokerException(ErrorCode.InvalidBatch, $"The batch at offset {header.BaseOffset} of {target} is invalid: {problem}.");
        }
    }
}
