using ClusterLog.Broker.Services;
using ClusterLog.Broker.State.MessageIds;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.State.Partitions;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Batches;
using ClusterLog.Protocol.Security;
using ClusterLog.Protocol.Threads;
using ClusterLog.Replication.Foundation;
using ClusterLog.Storage.Payloads;

namespace ClusterLog.Features.Validation;

/// <summary>
/// Validates batches before they go to their shard. Known ids in an uncompressed batch are checked on the connection's
/// thread. All else runs on the thread pool, in time slices. The outcome is a <see cref="ProduceWork.Refusal"/>, so a
/// retry of a stored batch is still acknowledged. Thread safe.
/// </summary>
internal sealed class SchemaValidator(ClientServices services) : IBatchValidator
{
    /// <summary>After this long, a batch lets other connections' batches have its slot.</summary>
    private static readonly TimeSpan Slice = TimeSpan.FromMilliseconds(100);

    // For the whole process, like the cores that it protects.
    private static readonly SemaphoreSlim Slots = new(Math.Max(2, Environment.ProcessorCount / 2));

    private readonly PacedBarrier _barrier = new(services.MetadataBarrier.TryPassAsync, services.Time);

    public bool Accepts(PartitionInfo partition, ReadOnlyMemory<byte> batch)
    {
        var check = new BatchCheck(services, partition, batch, trustsCopies: false);
        check.UseCurrentMetadata();
        check.Continue(TimeSpan.MaxValue);
        return check.Refusal is null;
    }

    public bool TryDefer(ServiceRequest request, ProduceWork work, Action<ProduceWork, ProduceReply> post)
    {
        var (partition, reply) = (work.Address, request.ProduceReply);
        var check = partition.Config.ValidatesSchemas && work.Refusal is null
            ? new BatchCheck(services, partition, work.Batch, TrustsCopies(request))
            {
                FindsAll = request.IsUnacknowledged && work.Header.ProducerId < 0,
            }
            : null;
        if (request.Caller.Validations?.Has(partition.Group) != true && check?.TryPassAtOnce() != false)
        {
            return false;
        }

        var (queue, arrivedAt) = (request.Caller.Validations ??= new(), services.Time.GetTimestamp());
        queue.Add(partition.Group, async () =>
        {
            if (check is not null)
            {
                reply.Violations = check.Violations;
                work.Refusal = await RunAsync(check, work, queue, arrivedAt);
                if (work.Refusal is null && check.Violations.Count > 0)
                {
                    reply.RecordCount = work.Header.RecordCount;
                    reply.ReportViolations();
                }
            }

            post(work, reply);
        });
        return true;
    }

    /// <summary>Any client can mark a record as a copy, so that counts only for a broker's redrive job.</summary>
    private bool TrustsCopies(ServiceRequest request) =>
        GatewayName.IsRedrive(request.Caller.ClientName) && ConnectionQuota.IsInternal(services, request.Caller);

    private async Task<BatchValidation?> RunAsync(
        BatchCheck check, ProduceWork work, ValidationQueue queue, long arrivedAt)
    {
        try
        {
            return await ProcessAsync(check, work, queue, arrivedAt);
        }
        catch (Exception error)
        {
            // The producer must get an answer, and its later batches their turn.
            services.Logger.ValidationFaulted($"{work.Address}", error);
            return new(ErrorCode.Internal, $"{work.Address}: schema validation failed. See the broker's log.");
        }
    }

    // A closed connection does not end this: a producer with acks=0 may leave as soon as it has sent.
    private async Task<BatchValidation?> ProcessAsync(
        BatchCheck check, ProduceWork work, ValidationQueue queue, long arrivedAt)
    {
        while (!check.IsDone)
        {
            if (services.IsStopping)
            {
                return new(ErrorCode.ShuttingDown, $"Broker {services.Options.BrokerId} is stopping.");
            }

            if (services.Time.GetMilliseconds() >= work.DeadlineMilliseconds)
            {
                return check.Refusal
                    ?? new(ErrorCode.TooManyRequests, $"{work.Address}: the batch's schema validation timed out.");
            }

            if (!check.NeedsCurrentMetadata)
            {
                await RunInSlotAsync(check, queue, () => check.Continue(Slice));
            }
            else if (await _barrier.TryPassAsync(arrivedAt))
            {
                check.UseCurrentMetadata();
            }
            else
            {
                return new(
                    ErrorCode.MetadataNotAvailable,
                    $"{work.Address}: broker {services.Options.BrokerId} cannot confirm that it has all schemas.");
            }
        }

        var refusal = check.Refusal;
        if (check.FindsAll && refusal?.Error == ErrorCode.SchemaViolation)
        {
            await RunInSlotAsync(check, queue, () => refusal = TryKeepValidRecords(check, work) ? null : refusal);
        }

        return refusal;
    }

    private bool TryKeepValidRecords(BatchCheck check, ProduceWork work)
    {
        var valid = ValidRecords.Copy(work.Batch, check.Violations, services.Payloads);

        // The producer may have compressed better than the broker does.
        var bytesMax = services.Options.Limits.FrameBytesMax - ProtocolLimits.ProduceOverheadBytesMax;
        if (valid.IsEmpty || valid.Length > Math.Max(bytesMax, work.Batch.Length))
        {
            PayloadSlice.Discard(valid);
            return false;
        }

        work.Replace(valid);
        work.MessageIds = BatchMessageIds.TryRead(valid.Span, work.Header);
        return true;
    }

    private static async Task RunInSlotAsync(BatchCheck check, ValidationQueue queue, Action step)
    {
        await queue.Turn.WaitAsync();
        await Slots.WaitAsync();
        try
        {
            if (check.MayBeSlow)
            {
                PoolHeadroom.Raise();
            }

            step();
        }
        finally
        {
            Slots.Release();
            queue.Turn.Release();
        }
    }
}
