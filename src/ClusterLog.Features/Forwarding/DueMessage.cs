using System.Globalization;
using ClusterLog.Broker.Controllers.Queues;
using ClusterLog.Broker.State.Queues;
using ClusterLog.Protocol.Batches;
using ClusterLog.Protocol.Routing;

namespace ClusterLog.Features.Forwarding;

/// <summary>A delayed message that is due. It is a publisher's, or else a dead letter with its trail.</summary>
internal sealed class DueMessage(BatchRecord record)
{
    public long Offset => record.Offset;

    public int BodyBytes => record.Value?.Length ?? 0;

    public RoutedLetter Routed { get; } = new(record);

    public bool IsLetter => Routed.Trail.Deaths.Length > 0;

    /// <summary>The leased records of a read, in the order in which they became due.</summary>
    public static List<DueMessage> AllOf(LeaseRead read)
    {
        var leased = new OffsetSet();
        foreach (var lease in read.Leases)
        {
            leased.Add(lease.First, lease.First + lease.Count);
        }

        var records = LetterForwarder.Decode(read.Batches.Select(static batch => batch.First))
            .Where(one => leased.Contains(one.Offset))
            .OrderBy(static one => one.Delivery.NotBefore);
        return [.. records.Select(static one => new DueMessage(one))];
    }

    /// <summary>Adds the copy for one queue. Its time to live starts now.</summary>
    public void AppendTo(RecordBatchBuilder batch, LetterTarget target, long unixNow)
    {
        var delivery = new DeliveryAttributes
        {
            Priority = Routed.PriorityIn(target),
            ExpiresAt = TtlIn(target) is { } ms
                ? unixNow + Math.Clamp(ms, 1, DeliveryAttributes.NotBeforeMax - unixNow)
                : 0,
        };
        var headers = Array.FindAll(record.Headers, static one => one.Key != RouteTopics.KeyHeader);
        batch.Append(unixNow, record.Key, record.Value, headers, delivery);
    }

    private long? TtlIn(LetterTarget target)
    {
        if (target.Type == "stream")
        {
            return null;
        }

        var expiration = Routed.PropertyText("expiration").Span;
        if (IsLetter || !long.TryParse(expiration, CultureInfo.InvariantCulture, out var ms))
        {
            return target.MessageTtl;
        }

        return Math.Min(ms == 0 ? AmqpValues.ZeroTtlMs : ms, target.MessageTtl ?? long.MaxValue);
    }
}
