using System.Text;
using ClusterLog.Protocol.Batches;

namespace ClusterLog.Client.Records;

/// <summary>What records say about their delivery, between how users and how batches have it. Checks what users set.</summary>
internal static class DeliveryFields
{
    private static readonly UTF8Encoding StrictUtf8 = new(false, throwOnInvalidBytes: true);

    public static DeliveryAttributes WithPriority(this in DeliveryAttributes delivery, byte priority)
    {
        ArgumentOutOfRangeException.ThrowIfGreaterThan(priority, DeliveryAttributes.PriorityMax);
        return delivery with { Priority = priority };
    }

    public static DeliveryAttributes WithRoutingKey(this in DeliveryAttributes delivery, string? routingKey)
    {
        if (routingKey is not null && StrictUtf8.GetByteCount(routingKey) is 0 or > DeliveryAttributes.RoutingKeyBytesMax)
        {
            throw new ArgumentException(
                $"A routing key must be 1 to {DeliveryAttributes.RoutingKeyBytesMax} bytes of UTF-8.",
                nameof(routingKey));
        }

        return delivery with { RoutingKey = routingKey ?? string.Empty };
    }

    public static string? ToRoutingKey(this in DeliveryAttributes delivery) =>
        delivery.RoutingKey is { Length: > 0 } routingKey ? routingKey : null;

    public static DeliveryAttributes WithMessageId(this in DeliveryAttributes delivery, string? messageId)
    {
        if (messageId is not null && StrictUtf8.GetByteCount(messageId) is 0 or > DeliveryAttributes.MessageIdBytesMax)
        {
            throw new ArgumentException(
                $"A message id must be 1 to {DeliveryAttributes.MessageIdBytesMax} bytes of UTF-8.", nameof(messageId));
        }

        return delivery with { MessageId = messageId ?? string.Empty };
    }

    public static string? ToMessageId(this in DeliveryAttributes delivery) =>
        delivery.MessageId is { Length: > 0 } messageId ? messageId : null;

    public static DeliveryAttributes WithHashOf(this in DeliveryAttributes delivery, ReadOnlySpan<byte> key) =>
        delivery with { KeyHash = DeliveryAttributes.HashOf(key) };

    /// <summary>Rounded up to whole milliseconds: no record is to come early.</summary>
    public static DeliveryAttributes WithDeliverAt(this in DeliveryAttributes delivery, DateTimeOffset? deliverAt)
    {
        var ticks = (deliverAt ?? DateTimeOffset.UnixEpoch).UtcTicks - DateTimeOffset.UnixEpoch.UtcTicks;
        var milliseconds = (ticks + TimeSpan.TicksPerMillisecond - 1) / TimeSpan.TicksPerMillisecond;
        return delivery with { NotBefore = Math.Clamp(milliseconds, 0, DeliveryAttributes.NotBeforeMax) };
    }

    public static DateTimeOffset? ToDeliverAt(this in DeliveryAttributes delivery) =>
        delivery.NotBefore > 0 ? DateTimeOffset.FromUnixTimeMilliseconds(delivery.NotBefore) : null;

    public static DeliveryAttributes WithExpireAt(this in DeliveryAttributes delivery, DateTimeOffset? expireAt) =>
        delivery with { ExpiresAt = expireAt is { } at ? Math.Max(1, at.ToUnixTimeMilliseconds()) : 0 };

    public static DateTimeOffset? ToExpireAt(this in DeliveryAttributes delivery) =>
        delivery.ExpiresAt > 0 ? DateTimeOffset.FromUnixTimeMilliseconds(delivery.ExpiresAt) : null;

    /// <summary>Sets the due and expiry times by the local clock. The durations stay, to mark the record for <see cref="ToBrokerTime"/>.</summary>
    /// <exception cref="ArgumentException">It has both.</exception>
    public static ProducerRecord Schedule(this in ProducerRecord record, DateTimeOffset now)
    {
        if (record.ExpireAfter is { } lifetime)
        {
            var expireAt = lifetime < DateTimeOffset.MaxValue - now ? now + lifetime : DateTimeOffset.MaxValue;
            return record.ExpireAt is null
                ? (record with { ExpireAfter = null, ExpireAt = expireAt }).Schedule(now) with { ExpireAfter = lifetime }
                : throw new ArgumentException("Set either ExpireAt or ExpireAfter, not both.", nameof(record));
        }

        if (record.DeliverAfter is not { } delay)
        {
            return record;
        }

        return record.DeliverAt is null
            ? record with { DeliverAt = delay < DateTimeOffset.MaxValue - now ? now + delay : DateTimeOffset.MaxValue }
            : throw new ArgumentException("Set either DeliverAt or DeliverAfter, not both.", nameof(record));
    }

    /// <summary>Converts the times that <see cref="Schedule"/> set to the brokers' clock.</summary>
    public static ProducerRecord ToBrokerTime(this in ProducerRecord record, long skewMilliseconds)
    {
        var (due, expiry) = (record.Delivery.NotBefore, record.Delivery.ExpiresAt);
        due = record.DeliverAfter is null || due is 0 or DeliveryAttributes.NotBeforeMax
            ? due
            : Math.Clamp(due + skewMilliseconds, 0, DeliveryAttributes.NotBeforeMax);
        expiry = record.ExpireAfter is null ? expiry : Math.Clamp(expiry + skewMilliseconds, 1, DeliveryAttributes.NotBeforeMax);
        return record with { DeliverAfter = null, ExpireAfter = null, Delivery = record.Delivery with { NotBefore = due, ExpiresAt = expiry } };
    }
}
