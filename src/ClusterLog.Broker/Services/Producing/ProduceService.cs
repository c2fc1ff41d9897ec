using System.Buffers;
using ClusterLog.Broker.Controllers.Compaction;
using ClusterLog.Broker.State.MessageIds;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.State.Partitions;
using ClusterLog.Broker.State.Quotas;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Batches;
using ClusterLog.Protocol.Security;
using ClusterLog.Protocol.Tracking;
using ClusterLog.Replication.Foundation;
using ClusterLog.Replication.Foundation.Features;
using ClusterLog.Storage.Payloads;

namespace ClusterLog.Broker.Services.Producing;

/// <summary>
/// Step 7: takes a batch off the connection, checks it whole, and sends it to its partition's shard. Runs on the
/// connection's thread, so that the batches of one connection reach a partition in the order in which they came.
/// </summary>
internal sealed class ProduceService(ClientServices services)
{
    /// <summary>What a client is told to wait when the broker holds as many bytes as it may.</summary>
    private const int BusyRetryMs = 50;

    private readonly ProduceWorkPools _works = new();

    /// <summary>Gives a producer an id that no other ever gets.</summary>
    public ProducerId InitProducer(ServiceRequest request, string name)
    {
        request.Access.InitProducer();
        var id = ProducerOwnership.NewId(request);
        services.Logger.ProducerStarted(id.Value, name);
        return id;
    }

    /// <summary>Copies the batch before it returns. Ends the request with Complete or Fail, on any thread.</summary>
    /// <param name="sentBytes">The batch's size as sent, if its protocol's size limit counts that.</param>
    /// <param name="summary">Set by the Kafka listener for a <see cref="KafkaBatch"/> that it has validated.</param>
    /// <param name="partitionCount">See <see cref="ProduceWork.PartitionCount"/>.</param>
    public void Produce(
        ServiceRequest request,
        PartitionKey target,
        ReadOnlySequence<byte> records,
        Acks acks,
        int timeoutMs,
        bool backlog,
        bool isTransactional = false,
        int? sentBytes = null,
        KafkaBatchSummary? summary = null,
        int partitionCount = 0)
    {
        if (FindPartition(request, target) is not { } partition
            || !ProduceAdmission.Admits(services, request, partition)
            || !TryFindTenant(request, partition, out var tenant))
        {
            return;
        }

        TagSpan(request, partition);
        var length = (int)records.Length;
        if (!services.BytesWaiting.TryTake(length))
        {
            FailAsBusy(request);
            return;
        }

        request.Weigh(length);
        request.Caller.Uses?.Record(ResourceUse.Producer(partition.Topic));
        var reply = request.ProduceReply;
        reply.Begin(length, services.Traffic.Of(partition.Topic));
        var batch = Copy(records);
        var (hasCaughtUp, metadata) = (services.Metadata.HasCaughtUp, services.Metadata.Snapshot);
        var mayExpand = RecordLimit.MayExpand(
            batch.Span, sentBytes, partition.Config, services.Options.Limits, metadata);
        if (Check(request, partition, batch, mayExpand, summary, out var header) is { IsValid: false } refused)
        {
            PayloadSlice.Discard(batch);
            var isStale = refused.Error is ErrorCode.FeatureLevelTooLow or ErrorCode.UnsupportedCompression
                && (!hasCaughtUp || FeatureGate.IsAboutToRise(FeatureLevel.Spoken.Highest, metadata));
            reply.Refusal = refused;
            reply.Fail(isStale ? ErrorCode.MetadataNotAvailable : refused.Error, $"{partition}: {refused.Message}");
            return;
        }

        ProducerOwnership.Bind(request.Caller.Principal.Name, batch.Span, ref header);
        reply.RecordCount = header.RecordCount;
        var work = ProduceWork.Of(
            _works.Of(request.Caller), partition, batch, header, isTransactional ? Acks.All : acks, reply);
        work.IsTransactional = isTransactional;
        work.PartitionCount = partitionCount;
        work.DeadlineMilliseconds = Deadline(timeoutMs);
        reply.Refusal = work.Refusal = CheckTopicLimits(partition, batch, mayExpand, summary, reply);
        work.MessageIds = BatchMessageIds.TryRead(batch.Span, header);
        work.TellsBacklog = backlog;
        work.Tenant = tenant;
        work.FreesSpace = tenant is { IsNearlyFull: true } && TombstoneCheck.OnlyDeletes(partition, batch);
        work.MustNotWait = GatewayName.IsRouting(request.Caller.ClientName);
        PostWhenValidated(request, work, isFromKafka: sentBytes is not null);
    }

    private void PostWhenValidated(ServiceRequest request, ProduceWork work, bool isFromKafka)
    {
        work.MayContinueSequence = isFromKafka
            && services.Metadata.Snapshot.Topics.GetValueOrDefault(work.Address.Topic)?.Epochs.Generation > 0;
        if (work.Address.Config.Splits is { } splits)
        {
            // The parent's fence judges a batch that names its count, so its keys need not delay the split.
            if (work.PartitionCount <= 0 || services.Metadata.Snapshot.FeatureLevel < FeatureLevel.ExactGrowth)
            {
                GrownTopicSteps.WatchKeys(request, work, splits.Last, isFromKafka);
            }

            GrownTopicSteps.AskAncestors(request, work);
        }

        // Earlier batches may be waiting for ancestors, or for a validation that was turned off since.
        var mayWait = work.Address.Config.ValidatesSchemas || request.Caller.Validations is not null;
        if (!mayWait || !services.Validator.TryDefer(request, work, Post))
        {
            Post(work, request.ProduceReply);
        }
    }

    private static void TagSpan(ServiceRequest request, PartitionInfo partition) => request.Span
        ?.SetTag("messaging.destination.name", partition.Topic)
        .SetTag("messaging.destination.partition.id", partition.Partition);

    private void FailAsBusy(ServiceRequest request) => request.Fail(
        ErrorCode.TooManyRequests,
        $"{services.BytesWaiting.Taken} bytes are waiting to be committed on this broker; "
        + $"Limits.BytesWaitingMax is {services.Options.Limits.BytesWaitingMax}.",
        BusyRetryMs);

    private void Post(ProduceWork work, ProduceReply reply)
    {
        var batchBytesMax = services.Options.Limits.FrameBytesMax - ProtocolLimits.ProduceOverheadBytesMax;
        work.PrepareAppendTime(services.Payloads, batchBytesMax);
        if (!services.Shards.Post(work.Address.Group, work))
        {
            reply.Fail(ErrorCode.ShuttingDown, $"Broker {services.Options.BrokerId} is stopping.");
        }
    }

    /// <summary>The checks that a retry of a stored batch may fail although its first copy passed.</summary>
    private BatchValidation? CheckTopicLimits(
        PartitionInfo partition,
        ReadOnlyMemory<byte> batch,
        bool mayExpand,
        KafkaBatchSummary? summary,
        ProduceReply reply)
    {
        if (!mayExpand && RecordSizeCheck.Check(partition, batch, summary) is { } tooLarge)
        {
            return tooLarge;
        }

        if (!TimestampCheck.AppliesTo(partition.Config))
        {
            return null;
        }

        var clock = (services.Clock.EarliestMs, services.Clock.LatestMs);
        var refusal = TimestampCheck.Check(partition, batch, clock, out var invalid, summary);
        reply.InvalidTimestamps = invalid;
        return refusal;
    }

    /// <summary>What is wrong with a batch, as such and for this partition.</summary>
    private BatchValidation Check(
        ServiceRequest request,
        PartitionInfo partition,
        ReadOnlyMemory<byte> batch,
        bool mayExpand,
        KafkaBatchSummary? summary,
        out RecordBatchHeader header)
    {
        var (metadata, limits) = (services.Metadata.Snapshot, services.Options.Limits);
        var recordBytesMax = mayExpand
            ? RecordLimit.Expanded(limits)
            : RecordLimit.Of(partition.Config, limits, metadata);
        var validation = summary is null ? RecordSizeCheck.Validate(batch, recordBytesMax) : BatchValidation.Valid;
        if (!RecordBatchHeader.TryRead(batch.Span, out header) || !validation.IsValid)
        {
            return validation;
        }

        if (batch.Length > limits.FrameBytesMax && header.RecordCount > 1)
        {
            return new(
                ErrorCode.RecordTooLarge,
                $"a batch above {limits.FrameBytesMax} bytes must hold one record; found {header.RecordCount}");
        }

        // Hashed as another user, a retry would be stored twice. This is transient while brokers turn authentication on.
        if (ProducerOwnership.IsOwned(header.ProducerId) && request.Caller.Principal.IsAnonymous)
        {
            return new(ErrorCode.MetadataNotAvailable, "the producer id belongs to a user, and this connection is not logged in");
        }

        if (BatchAccess.Refuse(request.Access, partition, batch, header) is { } denial)
        {
            return new(denial.Code, denial.Message);
        }

        if (CompressionCheck.Refuse(header, metadata) is { } why)
        {
            return new(ErrorCode.UnsupportedCompression, why);
        }

        validation = DeliveryCheck.Check(partition.Config, batch.Span, header, metadata);
        return validation.IsValid && partition.Config.Cleanup.Has(CleanupPolicy.Compact) && summary?.HasAllKeys != true
            ? KeyCheck.Check(batch, recordBytesMax)
            : validation;
    }

    private bool TryFindTenant(ServiceRequest request, PartitionInfo partition, out TenantAccount? tenant)
    {
        tenant = null;
        if (services.Health?.Sync.Tenants is not { } tenants
            || tenants.TryFindLimited(services.Metadata.Snapshot, partition.Topic, out tenant))
        {
            return true;
        }

        request.Fail(
            ErrorCode.MetadataNotAvailable,
            $"Broker {services.Options.BrokerId} has not yet measured the stored bytes of the tenant of {partition}.",
            BusyRetryMs);
        return false;
    }

    private PartitionInfo? FindPartition(ServiceRequest request, PartitionKey target)
    {
        if (request.Access.RefuseBatch(target.Topic) is { } denial)
        {
            request.FailWith(denial);
            return null;
        }

        if (services.Metadata.Snapshot.FindPartition(target.Topic, target.Partition, target.TopicId) is not { } partition)
        {
            var (code, message) = services.Metadata.UnknownPartition(target.Topic, target.Partition, target.TopicId);
            request.Fail(code, message);
            return null;
        }

        if (partition.IsInternal)
        {
            services.Audit.Record(
                request.Caller, request.ApiName, $"topic:{target.Topic}", AuditOutcome.Denied, AuditLog.ReadOnly);
            request.Fail(ErrorCode.InvalidTopicName, AuditLog.ReadOnly);
            return null;
        }

        if (partition.RunningOn(services.Options.BrokerId).IsNone)
        {
            request.Fail(
                ErrorCode.NotLeader,
                $"Broker {services.Options.BrokerId} holds no replica of {partition}.",
                leader: services.Leaders.LeaderOf(partition.Group));
            return null;
        }

        return partition;
    }

    /// <summary>The one copy of a batch on its way in: from the connection's buffers into memory for payloads.</summary>
    private Memory<byte> Copy(ReadOnlySequence<byte> records)
    {
        var batch = services.Payloads.Rent((int)records.Length);
        records.CopyTo(batch.Span);
        return batch;
    }

    private long Deadline(int timeoutMs)
    {
        var longest = (long)services.Options.Limits.ProduceTimeoutMax.TotalMilliseconds;
        var timeout = timeoutMs <= 0 ? longest : Math.Min(timeoutMs, longest);
        return services.Time.GetMilliseconds() + timeout;
    }
}
