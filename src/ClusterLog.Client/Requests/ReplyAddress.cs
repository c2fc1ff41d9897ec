using System.Globalization;
using ClusterLog.Protocol;

namespace ClusterLog.Client.Requests;

/// <summary>Where the reply to a request goes, and until when it is waited for: what the request's headers say, as text.</summary>
/// <param name="Partition">Where the sender reads replies.</param>
/// <param name="Correlation">Which request it is, unique among all who read there. The reply has it too.</param>
/// <param name="Deadline">Until when anybody waits, in Unix milliseconds.</param>
internal readonly record struct ReplyAddress(TopicPartition Partition, string Correlation, long Deadline)
{
    public const string CorrelationHeader = "clusterlog.correlation";

    /// <summary>Of a reply: why there is none. The reply has no value then.</summary>
    public const string ErrorHeader = "clusterlog.error";

    private const string TopicHeader = ReplyNames.TopicHeader;
    private const string PartitionHeader = "clusterlog.reply.partition";
    private const string DeadlineHeader = "clusterlog.deadline";

    /// <summary>What a record says; null if it is no request.</summary>
    public static ReplyAddress? Read(in ConsumedRecord record) =>
        record.GetHeader(TopicHeader) is { Length: > 0 } topic
        && record.GetHeader(CorrelationHeader) is { } correlation
        && int.TryParse(record.GetHeader(PartitionHeader), NumberStyles.None, CultureInfo.InvariantCulture, out var partition)
        && long.TryParse(record.GetHeader(DeadlineHeader), NumberStyles.None, CultureInfo.InvariantCulture, out var deadline)
            ? new ReplyAddress(new TopicPartition(topic, partition), correlation, deadline)
            : null;

    /// <summary>A request's headers: its sender's own, and these.</summary>
    public IReadOnlyList<RecordHeader> AddTo(IReadOnlyList<RecordHeader>? headers) =>
    [
        .. headers ?? [],
        RecordHeader.Text(TopicHeader, Partition.Topic),
        RecordHeader.Text(PartitionHeader, Partition.Partition.ToString(CultureInfo.InvariantCulture)),
        RecordHeader.Text(CorrelationHeader, Correlation),
        RecordHeader.Text(DeadlineHeader, Deadline.ToString(CultureInfo.InvariantCulture)),
    ];

    /// <summary>How long the reply is still waited for; zero if it is not.</summary>
    public TimeSpan LeftAt(DateTimeOffset now) =>
        TimeSpan.FromMilliseconds(Math.Clamp(Deadline - now.ToUnixTimeMilliseconds(), 0, int.MaxValue));
}
