using System.Globalization;
using System.Text;
using System.Text.Unicode;
using ClusterLog.Protocol.Batches;

namespace ClusterLog.Kafka.Records;

/// <summary>The headers with which a Kafka producer sets a record's priority, delay, expiry and routing key. They stay in the record.</summary>
internal static class DeliveryHeaders
{
    private const string Delay = "clusterlog.delay.ms";
    private const string Ttl = "clusterlog.ttl.ms";

    public static bool IsRelativeTime(in RecordHeader header) => header.Key is Delay or Ttl;

    /// <exception cref="InvalidDataException">The value is invalid.</exception>
    public static DeliveryAttributes Apply(in RecordHeader header, in DeliveryAttributes delivery, long now) => header.Key switch
    {
        "clusterlog.priority" => delivery with { Priority = (byte)Number(header, DeliveryAttributes.PriorityMax) },
        Delay => delivery with { NotBefore = now + Number(header, DeliveryAttributes.NotBeforeMax - now) },
        "clusterlog.deliver.at.ms" => delivery with { NotBefore = Number(header, DeliveryAttributes.NotBeforeMax) },
        Ttl => delivery with { ExpiresAt = now + Number(header, DeliveryAttributes.NotBeforeMax - now) },
        "clusterlog.routing.key" => delivery with { RoutingKey = Text(header, DeliveryAttributes.RoutingKeyBytesMax) },
        _ => delivery,
    };

    private static long Number(in RecordHeader header, long max) =>
        long.TryParse(header.Value.GetValueOrDefault().Span, NumberStyles.None, CultureInfo.InvariantCulture, out var number) && number <= max
            ? number
            : throw new InvalidDataException($"header {header.Key} must be a number from 0 to {max}, as decimal text");

    private static string Text(in RecordHeader header, int bytesMax) =>
        header.Value is { } value && value.Length <= bytesMax && Utf8.IsValid(value.Span)
            ? Encoding.UTF8.GetString(value.Span)
            : throw new InvalidDataException($"header {header.Key} must be at most {bytesMax} bytes of UTF-8");
}
