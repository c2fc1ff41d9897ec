using System.Globalization;
using System.Numerics;
using System.Text;
using System.Text.Unicode;
using ClusterLog.Client;
using ClusterLog.Client.Records;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Links;
using ClusterLog.Protocol.Naming;

namespace ClusterLog.Gateways.Messages;

/// <summary>Shows a record of any protocol as a Google Pub/Sub message, for pulls and pushes alike.</summary>
internal static class PubSubView
{
    /// <summary>Starts the attributes that Google adds to a dead letter.</summary>
    public const string LetterPrefix = "CloudPubSubDeadLetterSource";

    public const string FailuresHeader = LetterHeaders.Prefix + "failures";

    private const int HashedLengthMax = 200;

    /// <summary>
    /// Digits, as at Google: the timestamp, a hash of the topic's name and the partition, and the offset's last digits.
    /// A backup or mirror keeps all three. The generation tells apart records that reuse an offset in such a copy.
    /// </summary>
    public static string IdOf(TopicPartition partition, long offset, DateTimeOffset timestamp, TopicLineage? lineage)
    {
        // A deleted topic is renamed, and its name may be shortened.
        var name = RetiredTopics.FormerNameOf(partition.Topic) ?? partition.Topic;
        var hash = 0u;
        foreach (var character in name.AsSpan(0, Math.Min(name.Length, HashedLengthMax)))
        {
            hash = BitOperations.Crc32C(hash, character);
        }

        var generation = lineage?.GenerationOf(partition.Partition, offset) ?? 0;
        if (generation > 0)
        {
            hash = BitOperations.Crc32C(hash, (uint)generation);
        }

        var (time, place) = (Math.Max(0, timestamp.ToUnixTimeMilliseconds()), (long)hash + partition.Partition);
        return string.Create(
            CultureInfo.InvariantCulture, $"{time}{place % 100_000_000:D8}{offset % 10_000_000_000:D10}");
    }

    public static string IdOf(in ConsumedRecord record, TopicLineage? lineage) =>
        IdOf(record.Partition, record.Offset.Value, record.Timestamp, lineage);

    /// <summary>Pub/Sub has only text, so bytes that are not UTF-8 become base64.</summary>
    public static string ToText(ReadOnlyMemory<byte>? bytes)
    {
        var span = bytes.GetValueOrDefault().Span;
        return Utf8.IsValid(span) ? Encoding.UTF8.GetString(span) : Convert.ToBase64String(span);
    }

    /// <summary>
    /// Adds a record's headers. As in filters, the last of a name counts, and one without a value is absent.
    /// </summary>
    public static void AddAttributes(
        in ConsumedRecord record, PubSubNames names, IDictionary<string, string> attributes)
    {
        var isLetter = false;
        for (var i = 0; i < record.Headers.Count; i++)
        {
            var (name, value) = record.Headers[i];
            if (name.StartsWith(LetterHeaders.Prefix, StringComparison.Ordinal))
            {
                isLetter |= name == LetterHeaders.Subscription;
            }
            else if (value is null)
            {
                attributes.Remove(name);
            }
            else
            {
                attributes[name] = ToText(value);
            }
        }

        if (isLetter)
        {
            AddSource(record, names, attributes);
        }
    }

    private static void AddSource(ConsumedRecord letter, PubSubNames names, IDictionary<string, string> attributes)
    {
        var (project, id) = names.Show(letter.GetHeader(LetterHeaders.Subscription) ?? "");
        attributes[LetterPrefix + "Subscription"] = id;
        attributes[LetterPrefix + "SubscriptionProject"] = project;
        attributes[LetterPrefix + "DeliveryCount"] = letter.GetHeader(FailuresHeader) ?? "0";
        var original = letter.GetHeader(LetterHeaders.Prefix + "timestamp");
        if (long.TryParse(original, NumberStyles.None, CultureInfo.InvariantCulture, out var unixMs)
            && unixMs <= DateTimeOffset.MaxValue.ToUnixTimeMilliseconds())
        {
            attributes[LetterPrefix + "TopicPublishTime"] = DateTimeOffset.FromUnixTimeMilliseconds(unixMs)
                .ToString("yyyy-MM-dd'T'HH:mm:ss.fffzzz", CultureInfo.InvariantCulture);
        }
    }
}
