using System.Buffers.Binary;
using System.Globalization;
using System.Text;
using System.Text.Unicode;
using ClusterLog.Client;
using ClusterLog.Client.Records;

namespace ClusterLog.Gateways.Messages;

/// <summary>Shows a record of any protocol as a Google Pub/Sub message, for pulls and pushes alike.</summary>
internal static class PubSubView
{
    /// <summary>Starts the attributes that Google adds to a dead letter.</summary>
    public const string LetterPrefix = "CloudPubSubDeadLetterSource";

    public const string FailuresHeader = LetterHeaders.Prefix + "failures";

    /// <summary>
    /// Digits, as at Google: when the topic was created, and the position. That is unique in the cluster, except after
    /// a recovery, when the timestamp is added.
    /// </summary>
    public static string IdOf(Guid topicId, int partition, long offset, DateTimeOffset timestamp, bool wasRecovered)
    {
        Span<byte> id = stackalloc byte[16];
        topicId.TryWriteBytes(id, bigEndian: true, out _);
        var topic = BinaryPrimitives.ReadUInt64BigEndian(id[sizeof(long)..]);
        var position = string.Create(CultureInfo.InvariantCulture, $"{topic}{partition:D4}{offset:D12}");
        return wasRecovered ? FormattableString.Invariant($"{position}{timestamp.ToUnixTimeMilliseconds()}") : position;
    }

    public static string IdOf(in ConsumedRecord record, bool wasRecovered) =>
        IdOf(record.TopicId, record.Partition.Partition, record.Offset.Value, record.Timestamp, wasRecovered);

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
