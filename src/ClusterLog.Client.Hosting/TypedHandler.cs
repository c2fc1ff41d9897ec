using ClusterLog.Client.Records;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Redrives;

namespace ClusterLog.Client.Hosting;

/// <summary>Registers the hosted service of a typed handler, with the defaults that keep the host running.</summary>
/// <param name="handlerType">Null for a delegate.</param>
internal sealed class TypedHandler<TMessage>(ClusterLogBuilder builder, Type? handlerType)
{
    private readonly string? _key = (builder ?? throw new ArgumentNullException(nameof(builder))).Key;

    public ClusterLogBuilder AddToGroup(
        GroupConsumerOptions options, HandlerOptions? handling, Func<TMessage, MessageContext, Task> handle)
    {
        ArgumentNullException.ThrowIfNull(options);
        ArgumentException.ThrowIfNullOrEmpty(options.Group);
        ArgumentNullException.ThrowIfNull(handle);
        return builder.Add(handlerType, services =>
        {
            var serializer = MessageSerializer.Of(services, _key).For<TMessage>();
            var group = builder.Bind(options);
            var bound = builder.Bind(options.Group, handling);
            var retry = bound.Retry ?? (group.CommitMode == CommitMode.BeforeProcessing ? RetryPolicy.None : new());
            bound = bound with
            {
                Retry = retry with { ShouldRetry = UnlessRejected(retry.ShouldRetry) },
                OnFailed = bound.OnFailed ?? new GroupDeadLetters(services, _key, group.Group).SendAsync,
            };
            return new ConsumerService(services, _key, handlerType, group, bound, HandleAsync);

            Task HandleAsync(IServiceProvider scope, ConsumedRecord record, CancellationToken token) =>
                IsUnwantedLetter(group, record)
                    ? Task.CompletedTask
                    : handle(Read(serializer, record), ContextOf(scope, record, lease: null, token));
        });
    }

    public ClusterLogBuilder AddToQueue(
        string queue, WorkerOptions? options, Func<TMessage, MessageContext, Task> handle)
    {
        ArgumentException.ThrowIfNullOrEmpty(queue);
        ArgumentNullException.ThrowIfNull(handle);
        return builder.Add(handlerType, services =>
        {
            var serializer = MessageSerializer.Of(services, _key).For<TMessage>();
            return new WorkerService(services, _key, handlerType, queue, Bind(queue, options), HandleAsync);

            Task HandleAsync(IServiceProvider scope, LeasedRecord work, CancellationToken token) =>
                handle(Read(serializer, work.Record), ContextOf(scope, work.Record, work, token));
        });
    }

    public ClusterLogBuilder AddToRequests<TReply>(
        string queue, WorkerOptions? options, Func<TMessage, MessageContext, Task<TReply>> handle)
    {
        ArgumentException.ThrowIfNullOrEmpty(queue);
        ArgumentNullException.ThrowIfNull(handle);
        return builder.Add(handlerType, services =>
        {
            var format = MessageSerializer.Of(services, _key);
            var serializer = format.For<TMessage>();
            var bound = Bind(queue, options);
            return new ResponderService(services, _key, handlerType, queue, bound, async (scope, work, token) =>
            {
                var context = ContextOf(scope, work.Record, work, token);
                return format.Write(await handle(Read(serializer, work.Record), context).ConfigureAwait(false));
            });
        });
    }

    // A pattern that matched dead-letter topics would pass a failing record around forever.
    private static bool IsUnwantedLetter(GroupConsumerOptions group, ConsumedRecord record)
    {
        // A group's queue holds letters too. They reach that group with the topic of their original.
        var suffix = record.Topic.EndsWith(GroupLetters.QueueSuffix, StringComparison.Ordinal)
            ? GroupLetters.QueueSuffix
            : RedriveSubscription.TopicSuffix;
        if (!record.Topic.EndsWith(suffix, StringComparison.Ordinal) || !LetterHeaders.AreOfLetter(record.Headers))
        {
            return false;
        }

        var wantsLetters = group.Topics.Contains(record.Topic)
            || group.TopicPattern?.EndsWith(suffix, StringComparison.Ordinal) is true;
        return !wantsLetters || record.Topic == group.Group + suffix;
    }

    private static MessageContext ContextOf(
        IServiceProvider scope, ConsumedRecord record, LeasedRecord? lease, CancellationToken token) =>
        new() { Record = record, Lease = lease, Services = scope, CancellationToken = token };

    private static TMessage Read(ISerializer<TMessage> serializer, ConsumedRecord record)
    {
        try
        {
            if (record.Value is { } bytes && serializer.Deserialize(bytes) is { } message)
            {
                return message;
            }
        }
        catch (Exception error)
        {
            throw new RejectedMessageException($"The value cannot be read as {typeof(TMessage).Name}.", error);
        }

        throw new RejectedMessageException($"The value is null; expected {typeof(TMessage).Name}.");
    }

    private static Func<Exception, bool> UnlessRejected(Func<Exception, bool> shouldRetry) =>
        error => error is not RejectedMessageException && shouldRetry(error);

    private WorkerOptions Bind(string queue, WorkerOptions? options)
    {
        var bound = builder.Bind(queue, options);
        return bound with
        {
            ShouldRetry = UnlessRejected(bound.ShouldRetry),
            ReportsExceptions = true,
            FailuresMaxDefault = new RetryPolicy().Attempts,
        };
    }
}
