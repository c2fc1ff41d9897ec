using System.Diagnostics;
using System.Globalization;
using ClusterLog.Client.Records;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Frames;

namespace ClusterLog.Client.Telemetry;

/// <summary>Starts the client's spans. Thread safe.</summary>
internal static class ClientTracing
{
    // What OpenTelemetry keeps of a span's links by default.
    private const int LinksMax = 128;

    private static readonly ActivitySource Source = new(
        ClientTelemetry.Name, typeof(ClientTracing).Assembly.GetName().Version?.ToString(3) ?? string.Empty);

    /// <summary>Whether anybody listens. If not, nothing else here is to be called.</summary>
    public static bool IsOn => Source.HasListeners();

    /// <summary>The trace that a request belongs to by whoever asks for it; null where there is none, or it has ended.</summary>
    public static TraceContext? OfCaller =>
        IsOn && Activity.Current is { IsStopped: false } caller ? TraceHeaders.ForRequest(caller) : null;

    /// <summary>The span of one record from the call that enqueues it to its delivery; null where it is not sampled.</summary>
    public static Activity? StartSend(string topic) => Start("send", ActivityKind.Producer, topic);

    /// <summary>The application's span of working on a record: the trace of whoever sent it goes on there.</summary>
    public static Activity? StartProcess(in ConsumedRecord record)
    {
        var activity = Start("process", ActivityKind.Consumer, record.Topic, TraceHeaders.Read(record));
        SetPartition(activity, record.Partition);
        activity?.SetTag(MessagingTags.Offset, record.Offset.Value);
        if (activity is not null && BaggageHeader.Read(record) is { } baggage)
        {
            foreach (var (key, value) in baggage)
            {
                activity.SetBaggage(key, value);
            }
        }

        return activity;
    }

    /// <summary>The same for a handler. Whoever happened to start the consumer has not caused it, so that trace does not go on here.</summary>
    /// <param name="record">The record.</param>
    /// <param name="tag">What hands records to the handler: <see cref="MessagingTags.Group"/> or <see cref="MessagingTags.Subscription"/>.</param>
    /// <param name="name">Its name.</param>
    public static Activity? StartHandling(in ConsumedRecord record, string tag, string name)
    {
        Activity.Current = null;
        return StartProcess(record)?.SetTag(tag, name);
    }

    /// <summary>Notes what an operation has failed with, on its span if it has one.</summary>
    public static void Fail(Activity? activity, Exception error)
    {
        if (activity is null)
        {
            return;
        }

        var printable = FailureText.Printable(error);
        activity.SetTag(MessagingTags.Error, MessagingTags.ErrorType(error))
            .SetStatus(ActivityStatusCode.Error, printable.Message)
            .AddException(printable);
    }

    /// <summary>The span of taking a batch apart for the application.</summary>
    public static Activity? StartReceive(TopicPartition partition)
    {
        var activity = Start("receive", ActivityKind.Client, partition.Topic);
        SetPartition(activity, partition);
        return activity;
    }

    /// <summary>Links that span to those that sent the records.</summary>
    public static void Link(Activity receive, ReadOnlySpan<ConsumedRecord> records)
    {
        receive.SetTag(MessagingTags.BatchCount, records.Length);
        var links = 0;
        for (var i = 0; i < records.Length && links < LinksMax; i++)
        {
            var context = TraceHeaders.Read(records[i]);
            if (context != default)
            {
                receive.AddLink(new ActivityLink(context));
                links++;
            }
        }
    }

    public static void SetPartition(Activity? activity, TopicPartition partition) =>
        activity?.SetTag(MessagingTags.Partition, partition.Partition.ToString(CultureInfo.InvariantCulture));

    private static Activity? Start(string operation, ActivityKind kind, string topic, ActivityContext parent = default)
    {
        // Samplers see what a span begins with.
        KeyValuePair<string, object?>[] tags =
        [
            new(MessagingTags.System, MessagingTags.SystemName),
            new(MessagingTags.Operation, operation),
            new(MessagingTags.OperationType, operation),
            new(MessagingTags.Topic, topic),
        ];
        return Source.StartActivity($"{operation} {topic}", kind, parent, tags);
    }
}
