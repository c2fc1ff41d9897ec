using System.Globalization;
using System.Text;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.State.Queues;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Batches;
using ClusterLog.Protocol.Redrives;

namespace ClusterLog.Broker.Controllers.Queues;

/// <summary>
/// A record that has failed too often as it goes to its subscription's topic of dead letters: the same key, value, priority, routing key
/// and headers, and why it is there in further ones. Those that name its origin are the same that clients write of failed records of a group.
/// </summary>
internal static class DeadLetter
{
    /// <summary>What the headers may add to a record.</summary>
    public const int HeaderBytesMax = 8 << 10;

    /// <summary>Marks a letter that is not a copy of its record; see <see cref="Substitute"/>.</summary>
    public const string ContentHeader = Prefix + "content";

    /// <summary>Names the source. A record without it is no subscription's letter.</summary>
    public const string SourceHeader = Prefix + "subscription";

    private const string Prefix = "clusterlog.failed.";

    /// <summary>Whether a record carries the headers of a dead letter.</summary>
    public static bool Is(in BatchRecord record) =>
        Array.Exists(record.Headers, static header => header.Key == Prefix + "topic")
        && Array.Exists(record.Headers, static header => header.Key == Prefix + "offset");

    /// <summary>Whether a record is within the broker's size limit, which a dead letter may exceed by its added headers.</summary>
    public static bool Fits(in BatchRecord record, int encodedBytes, int recordBytesMax) =>
        encodedBytes <= recordBytesMax || (encodedBytes <= recordBytesMax + HeaderBytesMax && Is(record));

    /// <summary>The subscription whose letter a record is; empty for other records.</summary>
    public static string SourceOf(in BatchRecord record) => Read(record.Headers, "subscription");

    /// <summary>The topic of a letter's original.</summary>
    public static string TopicOf(in BatchRecord letter) => Read(letter.Headers, "topic");

    /// <summary>Why a letter's record failed last.</summary>
    public static string ReasonOf(in BatchRecord letter) => Read(letter.Headers, "reason");

    /// <summary>The offset of a letter's original; null for other subscriptions and partitions.</summary>
    public static long? OffsetIn(in BatchRecord letter, string subscription, TopicPartition source) =>
        Read(letter.Headers, "subscription") == subscription
        && Read(letter.Headers, "topic") == source.Topic
        && Read(letter.Headers, "partition") == source.Partition.ToString(CultureInfo.InvariantCulture)
        && long.TryParse(
            Read(letter.Headers, "offset"), NumberStyles.None, CultureInfo.InvariantCulture, out var offset)
            ? offset
            : null;

    /// <summary>Stands in for a record that cannot be copied: its value is the record's stored batch, or nothing.</summary>
    public static BatchRecord Substitute(long offset, long timestamp, ReadOnlyMemory<byte>? batch) =>
        new(offset, timestamp, null, batch, [Text("content", batch is null ? "omitted" : "batch")]);

    /// <summary>
    /// Makes the batch of one letter. It has a producer's epoch of its own: however often it is sent, it is appended once, and only
    /// before the letters with higher numbers.
    /// </summary>
    /// <param name="record">As it is in its partition.</param>
    /// <param name="from">The partition.</param>
    /// <param name="subscription">Whose queue it was in.</param>
    /// <param name="dead">The run that it is in.</param>
    /// <param name="letter">The letter's number.</param>
    /// <param name="unixNow">When it has failed last, about, in Unix milliseconds: so old is the letter for retention.</param>
    /// <param name="compression">How the batch is compressed.</param>
    /// <param name="topicId">The id of the record's topic.</param>
    public static Memory<byte> Build(
        BatchRecord record,
        PartitionInfo from,
        SubscriptionInfo subscription,
        QueueRun dead,
        long letter,
        long unixNow,
        CompressionType compression = CompressionType.None,
        Guid topicId = default,
        string? exception = null)
    {
        RecordHeader[] added =
        [
            Text("reason", dead.Reason),
            Text("reasons", ReasonList.Add(dead.EarlierReasons, dead.Reason, bytesMax: int.MaxValue)),
            Text("topic", from.Topic),
            Text("topic.id", $"{topicId}"),
            Text("partition", $"{from.Partition}"),
            Text("offset", $"{record.Offset}"),
            Text("attempts", $"{dead.Deliveries}"),
            Text("failures", $"{dead.Failures}"),
            Text("subscription", subscription.Name),
            Text("first", ToText(dead.FailedSince)),
            Text("last", ToText(unixNow)),
            Text("timestamp", $"{record.Timestamp}"),

            // Letter numbers repeat in a re-created subscription and after a restore or recovery; failure times do not.
            Text("id", $"{subscription.Name}/{subscription.NumberOf(from)}/{letter}/{dead.FailedSince}"),
            .. RedriveMessageId.Hide(record.Delivery.MessageId) is { } id
                ? [Text("message.id", id)]
                : Array.Empty<RecordHeader>(),
            .. exception is null ? Array.Empty<RecordHeader>() : [Text("exception", exception)],
        ];
        var kept = record.Headers
            .Where(header => header.Key != Prefix + "exception" && !added.Any(known => known.Key == header.Key));
        using var builder = new RecordBatchBuilder();
        builder.Append(unixNow, record.Key, record.Value, [.. kept, .. added], record.Delivery.OfCopy());
        builder.Compress(compression);
        return builder.Build(subscription.LetterProducerOf(from), checked((int)letter), baseSequence: 0).ToArray();
    }

    private static string Read(RecordHeader[] headers, string name) => Encoding.UTF8.GetString(
        Array.Find(headers, header => header.Key == Prefix + name).Value.GetValueOrDefault().Span);

    private static RecordHeader Text(string name, FormattableString value) =>
        Text(name, value.ToString(CultureInfo.InvariantCulture));

    private static RecordHeader Text(string name, string value) => new(Prefix + name, Encoding.UTF8.GetBytes(value));

    private static string ToText(long unixMilliseconds) => DateTimeOffset.FromUnixTimeMilliseconds(unixMilliseconds)
        .ToString("yyyy-MM-dd'T'HH:mm:ss.fff'Z'", CultureInfo.InvariantCulture);
}
