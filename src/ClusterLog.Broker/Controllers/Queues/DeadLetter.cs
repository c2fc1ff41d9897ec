using System.Globalization;
using System.Text;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Batches;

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

    public const string Prefix = "clusterlog.failed.";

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
    public static BatchRecord Substitute(long offset, long timestamp, ReadOnlyMemory<byte>? batch)
    {
        var content = Encoding.UTF8.GetBytes(batch is null ? "omitted" : "batch");
        return new(offset, timestamp, null, batch, [new(ContentHeader, content)]);
    }

    private static string Read(RecordHeader[] headers, string name) => Encoding.UTF8.GetString(
        Array.Find(headers, header => header.Key == Prefix + name).Value.GetValueOrDefault().Span);
}
