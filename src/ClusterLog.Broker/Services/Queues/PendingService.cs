using System.Text;
using ClusterLog.Broker.Services.Fetching;
using ClusterLog.Broker.State.Queues;
using ClusterLog.Broker.State.Queues.Pending;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Messages;
using ClusterLog.Protocol.Security;
using ClusterLog.Protocol.Text;
using ClusterLog.Replication.Foundation;

namespace ClusterLog.Broker.Services.Queues;

/// <summary>Changes the pending records and the named consumers of a subscription.</summary>
internal sealed class PendingService(ClientServices services, ReceiveService receives)
{
    /// <summary>Limits a scan by the partition's average record size, because its caller reads all it gets.</summary>
    private const long ScanBytesMax = 16 << 20;

    private readonly PendingLookup _lookup = new(services);

    public async Task<ReceiveResult> ReceiveAsync(ServiceRequest request, ReceiveArguments body, NamedReceive named)
    {
        request.Access.Subscription(body.Subscription, AclOperation.Read);
        RequireName(named.Consumer);
        if (body.Partitions is [{ Partitions: [var number, ..] } topic, ..])
        {
            request.Access.Queue(body.Subscription, topic.Topic);
            var first = await _lookup.FindAsync(new(body.Subscription, topic.Topic, number), writes: true);
            if (first.Subscription.Settings.IsByKey)
            {
                throw new BrokerException(
                    ErrorCode.InvalidArgument,
                    $"Subscription '{body.Subscription}' has order=key, which named consumers do not keep. "
                    + "Use a worker.");
            }

            // A caller that does not wait takes an empty answer to mean that it has had all acknowledged records.
            if (body is { MaxWaitMs: 0, Partitions: [{ Partitions: [_] }] })
            {
                await TransactionWait.RunAsync(request, first.Partition);
            }
        }

        var result = await receives.ReceiveAsync(request, body with { Named = named });
        if (named.AutoAcks && result.Leases.Count > 0)
        {
            var found = SubscribedPartition.Find(services, body.Subscription, result.Topic, result.Partition, false);
            (long, long)[] ranges = [.. result.Leases.Select(static one => (one.Offset, one.Offset + one.Count))];
            await CommitAsync(found, 0, (_, budget) => new AckPendingChange(found.Subscription.Id, 0, budget, ranges));
        }

        return result;
    }

    public async Task<long> AckAsync(
        ServiceRequest request, PendingTarget target, long requestId, IReadOnlyList<long> offsets, int timeoutMs)
    {
        request.Access.Queue(target.Subscription, target.Topic);
        var ranges = PendingLookup.ToRanges(offsets);
        var found = await _lookup.FindAsync(target, writes: true);
        found.RecordUse(request);
        var receipt = await CommitAsync(
            found, timeoutMs, (_, budget) => new AckPendingChange(found.Subscription.Id, requestId, budget, ranges));
        return receipt.Number;
    }

    public async Task<PendingReceipt> ClaimAsync(
        ServiceRequest request, PendingTarget target, long requestId, PendingClaim claim, int timeoutMs)
    {
        request.Access.Queue(target.Subscription, target.Topic);
        if (claim.AdvanceTo > 0)
        {
            request.Access.Subscription(target.Subscription, AclOperation.Alter);
            Audit(request, target, $"skip to offset {claim.AdvanceTo}");
        }

        RequireName(claim.Consumer);
        var found = await _lookup.FindAsync(target, writes: true);
        found.RecordUse(request);
        return await CommitAsync(found, timeoutMs, (queues, budget) =>
            new ClaimChange(found.Subscription.Id, requestId, budget, Restrict(claim, queues)));
    }

    public async Task<long> AlterAsync(
        ServiceRequest request, PendingTarget target, long requestId, PendingAlteration change, int timeoutMs)
    {
        var creates = change.Action == PendingAction.CreateConsumer;
        var seeks = change.Action == PendingAction.SetPosition;
        request.Access.Queue(target.Subscription, target.Topic, creates ? AclOperation.Read : AclOperation.Alter);
        if (!seeks)
        {
            RequireName(change.Consumer);
        }

        Audit(request, target, seeks
            ? $"set the position to offset {change.Position}"
            : $"{(creates ? "create" : "delete")} consumer '{PrintableText.Shorten(change.Consumer)}'");
        var found = await _lookup.FindAsync(target, writes: true);
        var id = found.Subscription.Id;
        return (await CommitAsync(found, timeoutMs, Create, seeks)).Number;

        PendingChange Create(PartitionQueues queues, PendingBudget budget) => seeks
            ? new PositionChange(id, requestId, budget, change.Position, change.RecordsRead)
            {
                KeepsLetters = queues.SeeksKeepLetters,
            }
            : new ConsumerChange(id, requestId, budget, change.Consumer, Deletes: !creates);
    }

    private static void Audit(ServiceRequest request, PendingTarget target, string what) =>
        request.AuditChange($"subscription:{target.Subscription}", $"{what} in {target.Topic}/{target.Partition}");

    private static void RequireName(string consumer)
    {
        var bytes = Encoding.UTF8.GetByteCount(consumer);
        if (bytes is 0 or > PendingLimits.ConsumerNameBytesMax)
        {
            throw new BrokerException(
                ErrorCode.InvalidArgument,
                $"A consumer's name must have 1 to {PendingLimits.ConsumerNameBytesMax} bytes; found {bytes}.");
        }
    }

    /// <summary>Applies the limits. Only the leader may decide which offsets hold committed records.</summary>
    private static PendingClaim Restrict(PendingClaim claim, PartitionQueues queues)
    {
        var fitting = claim.OffsetsOnly ? long.MaxValue : Math.Max(1, ScanBytesMax / queues.RecordBytes);
        var forces = claim is { Forces: true, Kind: ClaimKind.Offsets };
        return claim with
        {
            RecordsMax = (int)Math.Min(Math.Min(claim.RecordsMax, PendingLimits.RecordsPerRequestMax), fitting),
            Forces = forces,
            Offsets = forces ? [.. claim.Offsets.Where(queues.MayBePending)] : claim.Offsets,
        };
    }

    private async Task<PendingReceipt> CommitAsync(
        SubscribedPartition found,
        int timeoutMs,
        Func<PartitionQueues, PendingBudget, PendingChange> create,
        bool seeks = false)
    {
        services.CatalogPeers.Activity.Touch(found.Subscription);
        var work = new PendingWork(found.Partition, found.Subscription, create)
        {
            DeadlineMilliseconds = services.Time.GetMilliseconds() + services.CommitTimeout(timeoutMs),
            Seeks = seeks,
        };
        found.Post(services, work);
        var (receipt, error) = await work.Answer;
        return receipt ?? throw error!;
    }
}
