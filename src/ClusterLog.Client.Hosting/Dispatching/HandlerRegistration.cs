using ClusterLog.Client.Requests;

namespace ClusterLog.Client.Hosting.Dispatching;

/// <summary>One call that has added a typed handler.</summary>
internal abstract class HandlerRegistration(Endpoint endpoint, Type message)
{
    public Endpoint Endpoint => endpoint;

    public Type Message => message;

    /// <summary>Null for a delegate.</summary>
    public Type? Class { get; init; }

    /// <summary>For a group, as given in code.</summary>
    public GroupConsumerOptions? Group { get; init; }

    public HandlerOptions? Handling { get; init; }

    public WorkerOptions? Worker { get; init; }

    public abstract bool Replies { get; }

    /// <param name="type">The handler's message type, or one that is derived from it.</param>
    public abstract Func<ReadOnlyMemory<byte>, object?> CreateReader(MessageSerializer format, Type type);

    /// <summary>Calls the handler with the context's message, and leaves any reply there.</summary>
    public abstract Task HandleAsync(MessageContext context, MessageSerializer format);

    /// <summary>Whether one worker or one member of the group serves both.</summary>
    public bool SharesServiceWith(HandlerRegistration other) => Endpoint == other.Endpoint
        && Group?.TopicPattern == other.Group?.TopicPattern
        && (Group?.Topics ?? []).ToHashSet().SetEquals(other.Group?.Topics ?? []);
}

internal sealed class MessageHandler<TMessage>(Endpoint endpoint, Func<TMessage, MessageContext, Task> handle)
    : HandlerRegistration(endpoint, typeof(TMessage))
{
    public override bool Replies => false;

    public override Func<ReadOnlyMemory<byte>, object?> CreateReader(MessageSerializer format, Type type) =>
        format.CreateBoxingReader<TMessage>(type);

    public override Task HandleAsync(MessageContext context, MessageSerializer format) =>
        handle((TMessage)context.Message!, context);
}

internal sealed class RequestHandler<TRequest, TReply>(
    Endpoint endpoint, Func<TRequest, MessageContext, Task<TReply>> handle)
    : HandlerRegistration(endpoint, typeof(TRequest))
{
    public override bool Replies => true;

    public override Func<ReadOnlyMemory<byte>, object?> CreateReader(MessageSerializer format, Type type) =>
        format.CreateBoxingReader<TRequest>(type);

    public override async Task HandleAsync(MessageContext context, MessageSerializer format)
    {
        var reply = await handle((TRequest)context.Message!, context).ConfigureAwait(false);
        var written = format.Write(default(ProducerRecord), reply);
        context.Reply = new Reply(written.Value, written.Headers);
    }
}
