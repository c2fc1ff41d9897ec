using System.Collections.Concurrent;
using System.Diagnostics;
using System.Diagnostics.Metrics;
using ClusterLog.Client.Records;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Messages;

namespace ClusterLog.Client.Telemetry;

/// <summary>The instruments of all clients of this process. Thread safe; written once per batch, request or handler call.</summary>
internal static class ClientMeter
{
    private static readonly ConcurrentDictionary<object, Func<long>> Buffers = new();

    private static readonly Meter Meter = new(ClientTelemetry.Name, typeof(ClientMeter).Assembly.GetName().Version?.ToString(3));

    private static readonly Counter<long> SentRecords = Meter.CreateCounter<long>(
        "messaging.client.sent.messages", "{message}", "Records sent; failed ones are tagged with error.type");

    private static readonly Histogram<double> SendDuration = CreateDuration(
        "messaging.client.operation.duration", "Time from the first send of a batch to its outcome");

    private static readonly Histogram<double> ProcessDuration = CreateDuration(
        "messaging.process.duration", "Duration of one call of a group's or subscription's handler");

    private static readonly Counter<long> ConsumedRecords = Meter.CreateCounter<long>(
        "messaging.client.consumed.messages", "{message}", "Records delivered to the application");

    private static readonly Counter<long> SentBatches = Meter.CreateCounter<long>(
        "clusterlog.client.sent.batches", "{batch}", "Batches that were sent, each counted once");

    private static readonly Counter<long> SentBytes = Meter.CreateCounter<long>(
        "clusterlog.client.sent.bytes", "By", "Bytes of sent batches, after compression");

    private static readonly Counter<long> Retries = Meter.CreateCounter<long>(
        "clusterlog.client.retries", "{batch}", "Batch retries");

    private static readonly Histogram<double> RequestDuration = CreateDuration(
        "clusterlog.client.request.duration",
        "Time from queuing a request to its response, including a fetch's wait for records");

    private static readonly UpDownCounter<long> Stalled = Meter.CreateUpDownCounter<long>(
        "clusterlog.client.processing.stalled", "{message}", "Records that a group has been processing for longer than StallWarningAfter");

    private static readonly Counter<long> Timeouts = Meter.CreateCounter<long>(
        "clusterlog.client.processing.timeouts", "{timeout}", "Attempts that exceeded a group's ProcessingTimeout");

    private static readonly Counter<long> Skipped = Meter.CreateCounter<long>(
        "clusterlog.client.skipped.messages", "{message}", "Messages that a group skipped for lack of a handler");

    static ClientMeter()
    {
        Meter.CreateObservableUpDownCounter(
            "clusterlog.client.buffer.bytes",
            static () => Buffers.Values.Sum(static bytesUsed => bytesUsed()),
            "By",
            "Bytes of undelivered records in the buffers of all producers");
    }

    public static bool TimesRequests => RequestDuration.Enabled;

    /// <summary>Counts a producer's buffer from now on, until it is removed.</summary>
    public static void Add(object buffer, Func<long> bytesUsed) => Buffers.TryAdd(buffer, bytesUsed);

    public static void Remove(object buffer) => Buffers.TryRemove(buffer, out _);

    public static void CountBatch(string topic, int bytes)
    {
        SentBatches.Add(1, new(MessagingTags.System, MessagingTags.SystemName), new(MessagingTags.Topic, topic));
        SentBytes.Add(bytes, new(MessagingTags.System, MessagingTags.SystemName), new(MessagingTags.Topic, topic));
    }

    public static void CountRetries(string topic, int batches) =>
        Retries.Add(batches, new(MessagingTags.System, MessagingTags.SystemName), new(MessagingTags.Topic, topic));

    /// <param name="sendTime">Since the batch was first sent; null if it never was.</param>
    public static void CountSent(string topic, int records, TimeSpan? sendTime, ErrorCode? error)
    {
        if (!SentRecords.Enabled && !SendDuration.Enabled)
        {
            return;
        }

        var tags = OperationTags("send", topic);
        if (error is { } code)
        {
            tags.Add(MessagingTags.Error, code.ToString());
        }

        SentRecords.Add(records, tags);
        if (sendTime is { } time)
        {
            SendDuration.Record(time.TotalSeconds, tags);
        }
    }

    public static void CountConsumed(string topic, int records, string? group = null, string? subscription = null)
    {
        if (ConsumedRecords.Enabled)
        {
            ConsumedRecords.Add(records, OperationTags("receive", topic, group, subscription));
        }
    }

    /// <summary>Calls a handler, and times it if a listener is attached.</summary>
    public static Task ProcessAsync<T>(
        Func<T, CancellationToken, Task> handler, T record, string topic, string? group, string? subscription, TimeProvider time,
        CancellationToken cancellationToken) => ProcessDuration.Enabled
            ? TimeAsync(handler, record, OperationTags("process", topic, group, subscription), time, cancellationToken)
            : handler(record, cancellationToken);

    public static void CountStalled(string group, int change) =>
        Stalled.Add(change, new(MessagingTags.System, MessagingTags.SystemName), new(MessagingTags.Group, group));

    public static void CountSkipped(string topic, string group) =>
        Skipped.Add(1, OperationTags("process", topic, group));

    public static void CountTimeout(string group) =>
        Timeouts.Add(1, new(MessagingTags.System, MessagingTags.SystemName), new(MessagingTags.Group, group));

    public static void RecordRequest(ApiKey api, string broker, ErrorCode error, TimeSpan duration)
    {
        var tags = new TagList { { "clusterlog.api", api.ToString() }, { MessagingTags.Broker, broker } };
        if (error != ErrorCode.None)
        {
            tags.Add(MessagingTags.Error, error.ToString());
        }

        RequestDuration.Record(duration.TotalSeconds, tags);
    }

    private static async Task<HandlerOutput?> TimeAsync<T>(
        Func<T, CancellationToken, Task> handler, T record, TagList tags, TimeProvider time, CancellationToken cancellationToken)
    {
        var start = time.GetTimestamp();
        try
        {
            var handling = handler(record, cancellationToken);
            await handling.ConfigureAwait(false);
            return await HandlerOutput.OfAsync(handling).ConfigureAwait(false);
        }
        catch (Exception error) when (!cancellationToken.IsCancellationRequested)
        {
            tags.Add(MessagingTags.Error, MessagingTags.ErrorType(error));
            throw;
        }
        finally
        {
            ProcessDuration.Record(time.GetElapsedTime(start).TotalSeconds, tags);
        }
    }

    private static TagList OperationTags(string operation, string topic, string? group = null, string? subscription = null)
    {
        var tags = new TagList
        {
            { MessagingTags.System, MessagingTags.SystemName },
            { MessagingTags.Operation, operation },
            { MessagingTags.OperationType, operation },
            { MessagingTags.Topic, topic },
        };
        if ((group ?? subscription) is { } name)
        {
            tags.Add(group is null ? MessagingTags.Subscription : MessagingTags.Group, name);
        }

        return tags;
    }

    // The messaging conventions' boundaries (5 ms to 10 s), extended for fast acknowledgements and long polls.
    private static Histogram<double> CreateDuration(string name, string description) =>
        Meter.CreateHistogram(name, "s", description, tags: null, new InstrumentAdvice<double>
        {
            HistogramBucketBoundaries =
                [0.0005, 0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.075, 0.1, 0.25, 0.5, 0.75, 1, 2.5, 5, 7.5, 10, 30, 60],
        });
}
