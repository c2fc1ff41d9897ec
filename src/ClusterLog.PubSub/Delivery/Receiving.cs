using ClusterLog.Client;
using ClusterLog.Client.FrontEnds;
using ClusterLog.Client.Queues;
using ClusterLog.Gateways.Messages;
using ClusterLog.Gateways.Responses;
using ClusterLog.Gateways.Sessions;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Links;
using ClusterLog.Protocol.Tracking;
using ClusterLog.PubSub.Calls;
using ClusterLog.PubSub.Wire;
using Google.Cloud.PubSub.V1;
using Google.Protobuf;
using Google.Protobuf.WellKnownTypes;
using Grpc.Core;

namespace ClusterLog.PubSub.Delivery;

/// <summary>Leases the messages of one response, for Pull and StreamingPull. Thread safe.</summary>
internal sealed class Receiving(TimeProvider time)
{
    /// <summary>Below the 4 MiB that a gRPC client accepts by default.</summary>
    private const int ResponseBytesMax = 2 << 20;

    /// <summary>A response up to this size needs no budget, so stalled clients cannot stop the others.</summary>
    private const int SmallBytesMax = ResponseBudget.FreeBytesMax;

    private static readonly TimeSpan PullWaitMax = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan DeadlineMargin = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan MemoryPause = TimeSpan.FromMilliseconds(250);

    private readonly int _memoryBytes = PubSubLimits.ResponseMemory.Bytes;
    private readonly ResponseBudget _memory = new(PubSubLimits.ResponseMemory.Bytes, time);

    public Task<PullResponse> PullAsync(PubSubCall call, PullRequest request, ServerCallContext context)
    {
        var name = ResourceName.Parse(request.Subscription, ResourceName.Subscriptions);
        var demand = request.MaxMessages > 0
            ? new Demand(request.MaxMessages, long.MaxValue)
            : throw Statuses.Invalid("The value for max_messages must be positive.");

        // An empty response in time is better than an exceeded deadline, with messages leased to nobody.
        var left = context.Deadline - time.GetUtcNow().UtcDateTime;
        var wait = Math.Clamp(Math.Max((left - DeadlineMargin).Ticks, left.Ticks / 2), 0, PullWaitMax.Ticks);
#pragma warning disable CS0612 // Google discourages the field, and still honours it.
        wait = request.ReturnImmediately ? 0 : wait;
#pragma warning restore CS0612
        return call.ReadAsync(name, async subscription =>
        {
            var http = context.GetHttpContext();
            var memory = OpenMemory(call);
            http.Response.RegisterForDispose(memory);
            var records = await ReceiveAsync(call, memory, subscription, demand, lease: null, new(wait));
            if (StallGuard.Start(http, memory, memory.UsedBytes) is { } guard)
            {
                http.Response.RegisterForDispose(guard);
            }

            var messages = await ToMessagesAsync(call, subscription, records);
            return new PullResponse { ReceivedMessages = { messages } };
        });
    }

    public ResponseShare OpenMemory(PubSubCall call) => _memory.Open(call.Lease.Caller.BudgetOwner);

    /// <param name="memory">Counts the records. Dispose it once they are sent.</param>
    /// <param name="lease">Null for the subscription's ack deadline.</param>
    public async Task<List<LeasedRecord>> ReceiveAsync(
        PubSubCall call,
        ResponseShare memory,
        StoredSubscription subscription,
        Demand demand,
        TimeSpan? lease,
        TimeSpan wait)
    {
        call.RequirePull(subscription);
        call.Connection?.Record(ResourceUse.Receiver(subscription.Topic.Name, subscription.Name));
        var isShort = _memoryBytes - _memory.HeldBytes < ResponseBytesMax;
        var options = new ReceiverOptions
        {
            Topic = subscription.Topic.Name,
            Lease = lease,
            BytesMax = (int)Math.Min(demand.Bytes, isShort ? SmallBytesMax : ResponseBytesMax),
            KeyBatches = subscription.RedeliversRestOfKey,
            Exists = () => call.IsCurrent(subscription),
        };
        var credit = (int)Math.Min(demand.Messages, PubSubLimits.MessagesMax);
        var received = await call.Client.ReceiveOnceAsync(subscription.Name, options, credit, wait, call.Aborted);
        var records = received.ConvertAll(static one => one.Leased);
        var (count, bytes) = Fit(records, demand.Bytes, ResponseBytesMax);
        if (!memory.TryHold(bytes))
        {
            count = records[0].Record.PayloadBytes > SmallBytesMax
                ? 0
                : Fit(records, demand.Bytes, SmallBytesMax).Count;
        }

        if (count < records.Count)
        {
            // No budget counts these records, so nothing may refer to them while their return is committed.
            var surplus = records[count..].ConvertAll(static leased => Receiver.WithoutPayload(leased));
            records.RemoveRange(count, records.Count - count);
            received.Clear();
            await call.Client.SettleAsync(subscription.Name, [new(surplus, SettleVerb.Return)]);
            await (count == 0 ? Task.Delay(MemoryPause, time, call.Aborted) : Task.CompletedTask);
        }

        return records;
    }

    /// <param name="stream">The stream whose flow control counts the message; 0 for none.</param>
    public static async ValueTask<IEnumerable<ReceivedMessage>> ToMessagesAsync(
        PubSubCall call, StoredSubscription subscription, List<LeasedRecord> records, int stream = 0)
    {
        if (records.Count == 0)
        {
            return [];
        }

        var lineage = await call.Broker.GetLineageAsync(subscription.Topic.Name, call.Aborted);
        return records.Select(one => ToMessage(call, subscription, one, stream, lineage));
    }

    private static ReceivedMessage ToMessage(
        PubSubCall call, StoredSubscription subscription, in LeasedRecord leased, int stream, TopicLineage? lineage)
    {
        var record = leased.Record;
        var message = new PubsubMessage
        {
            Data = UnsafeByteOperations.UnsafeWrap(record.Value.GetValueOrDefault()),
            MessageId = PubSubView.IdOf(record, lineage),
            PublishTime = Timestamp.FromDateTimeOffset(record.Timestamp),
            OrderingKey = PubSubView.ToText(record.Key),
        };
        PubSubView.AddAttributes(record, call.Names, message.Attributes);
        var (partition, failures) = ((ushort)record.Partition.Partition, byte.CreateSaturating(leased.Failures));
        var id = new AckId(subscription.Fingerprint, stream, partition, record.Offset.Value, leased.Token, failures);
        return new()
        {
            AckId = id.ToString(),
            Message = message,
            DeliveryAttempt = subscription.FailuresMax > 0 ? leased.Failures + 1 : 0,
        };
    }

    /// <summary>
    /// The leader goes by the average record size, so it may have leased more bytes than were asked for.
    /// </summary>
    private static (int Count, int Bytes) Fit(List<LeasedRecord> records, long demandBytes, int responseBytesMax)
    {
        var (count, bytes) = (0, 0);
        foreach (var size in records.Select(static one => one.Record.PayloadBytes))
        {
            if (count > 0 && (bytes >= demandBytes || bytes + size > responseBytesMax))
            {
                break;
            }

            (count, bytes) = (count + 1, bytes + size);
        }

        return (count, bytes);
    }
}
