using System.Globalization;
using System.Text;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.State.Partitions;
using ClusterLog.Broker.State.Queues;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Batches;
using ClusterLog.Protocol.Redrives;

namespace ClusterLog.Broker.Controllers.Queues;

/// <summary>Builds one batch of a queue's dead letters, whose numbers are consecutive. One thread at a time.</summary>
internal sealed class LetterBatch : IDisposable
{
    private const string ExceptionHeader = DeadLetter.Prefix + "exception";

    private readonly RecordBatchBuilder _builder = new();
    private readonly long _producerId;
    private readonly long _unixNow;
    private readonly bool _isOfPattern;
    private readonly string _idPrefix;
    private readonly RecordHeader _topic;
    private readonly RecordHeader _topicId;
    private readonly RecordHeader _partition;
    private readonly RecordHeader _subscription;
    private readonly RecordHeader _lastFailure;
    private Failure? _failure;
    private long _lastLetter;

    /// <param name="from">The partition of the records.</param>
    /// <param name="subscription">Whose queue they were in.</param>
    /// <param name="topicId">The id of their topic.</param>
    /// <param name="unixNow">About when they failed last. Retention counts from then.</param>
    public LetterBatch(PartitionInfo from, SubscriptionInfo subscription, Guid topicId, long unixNow)
    {
        // Users know a retired queue by its former name.
        var topic = subscription.IsRetiredWithTopic ? from.Config.RetiredFrom : from.Topic;
        _producerId = subscription.LetterProducerOf(from);
        _unixNow = unixNow;
        _isOfPattern = subscription.Patterns is not null;
        _idPrefix = string.Create(
            CultureInfo.InvariantCulture, $"{subscription.FormerName}/{subscription.NumberOf(from)}");
        _topic = Text("topic", topic);
        _topicId = Text("topic.id", topicId.ToString());
        _partition = Number("partition", from.Partition);
        _subscription = Text("subscription", subscription.FormerName);
        _lastFailure = Time("last", unixNow);
    }

    public int Count => _builder.Count;

    /// <summary>Adds the next letter, unless the batch might then exceed a size.</summary>
    /// <param name="record">As it is in its partition.</param>
    /// <param name="dead">The run that it is in.</param>
    /// <param name="letter">The letter's number.</param>
    /// <param name="isLetter">Whether a broker has written the record as a dead letter.</param>
    public bool TryAdd(
        in BatchRecord record,
        QueueRun dead,
        long letter,
        string? exception = null,
        int bytesMax = int.MaxValue,
        bool isLetter = false)
    {
        var headers = HeadersOf(record, dead, letter, exception, isLetter);
        var delivery = record.Delivery.OfCopy();
        var recordBytes = RecordBatchBuilder.RecordBytesMaxOf(
            record.Key.GetValueOrDefault().Span, record.Value.GetValueOrDefault().Span, headers, delivery);
        if (_builder.SizeBytesBefore(delivery) + recordBytes > bytesMax)
        {
            return false;
        }

        _builder.Append(_unixNow, record.Key, record.Value, headers, delivery);
        _lastLetter = letter;
        return true;
    }

    /// <summary>However often the result is sent, it is appended once, and only before later letters.</summary>
    /// <returns>Valid until this is disposed.</returns>
    public Memory<byte> Build(CompressionType compression = CompressionType.None)
    {
        _builder.Compress(compression);
        var epoch = LetterSequence.EpochOf(_lastLetter);
        return _builder.Build(_producerId, epoch, LetterSequence.BaseSequenceOf(_lastLetter));
    }

    public void Dispose() => _builder.Dispose();

    private RecordHeader[] HeadersOf(
        in BatchRecord record, QueueRun dead, long letter, string? exception, bool isLetter)
    {
        if (_failure?.IsOf(dead) != true)
        {
            _failure = new Failure(dead);
        }

        // Letter numbers repeat in a re-created subscription and after a restore or recovery; failure times do not.
        var id = string.Create(CultureInfo.InvariantCulture, $"{_idPrefix}/{letter}/{dead.FailedSince}");
        RecordHeader[] added =
        [
            _failure.Reason,
            _failure.Reasons,
            _topic,
            _topicId,
            _partition,
            new(DeadLetter.Prefix + "offset", Digits(record.Offset)),
            _failure.Attempts,
            _failure.Failures,
            _subscription,
            _failure.First,
            _lastFailure,
            new(DeadLetter.Prefix + "timestamp", Digits(record.Timestamp)),
            new(DeadLetter.Prefix + "id", Encoding.UTF8.GetBytes(id)),
        ];
        if (RedriveMessageId.Hide(record.Delivery.MessageId) is { } messageId)
        {
            added = [.. added, Text("message.id", messageId)];
        }

        if (exception is not null)
        {
            added = [.. added, Text("exception", exception)];
        }

        if (isLetter && LetterLoop.HeaderFor(record, _isOfPattern) is { } earlier)
        {
            added = [.. added, earlier];
        }

        return record.Headers.Length == 0
            ? added
            : [.. Array.FindAll(record.Headers, header => !IsReplaced(header.Key, added)), .. added];
    }

    private static bool IsReplaced(string key, RecordHeader[] added) =>
        key.StartsWith(DeadLetter.Prefix, StringComparison.Ordinal)
        && (key is ExceptionHeader or LetterLoop.Header || Array.Exists(added, header => header.Key == key));

    private static RecordHeader Text(string name, string value) =>
        new(DeadLetter.Prefix + name, Encoding.UTF8.GetBytes(value));

    private static RecordHeader Number(string name, long value) => new(DeadLetter.Prefix + name, Digits(value));

    private static byte[] Digits(long value) => Encoding.UTF8.GetBytes(value.ToString(CultureInfo.InvariantCulture));

    private static RecordHeader Time(string name, long unixMilliseconds) => Text(
        name,
        DateTimeOffset.FromUnixTimeMilliseconds(unixMilliseconds)
            .ToString("yyyy-MM-dd'T'HH:mm:ss.fff'Z'", CultureInfo.InvariantCulture));

    /// <summary>The headers about a failure, which most letters share with their neighbours.</summary>
    private sealed class Failure(QueueRun run)
    {
        public RecordHeader Reason { get; } = Text("reason", run.Reason);

        public RecordHeader Reasons { get; } =
            Text("reasons", ReasonList.Add(run.EarlierReasons, run.Reason, bytesMax: int.MaxValue));

        public RecordHeader Attempts { get; } = Number("attempts", run.Deliveries);

        public RecordHeader Failures { get; } = Number("failures", run.Failures);

        public RecordHeader First { get; } = Time("first", run.FailedSince);

        public bool IsOf(QueueRun other) =>
            other.FailedSince == run.FailedSince
            && other.Deliveries == run.Deliveries
            && other.Failures == run.Failures
            && other.Reason == run.Reason
            && other.EarlierReasons == run.EarlierReasons;
    }
}
