using Microsoft.Extensions.DependencyInjection;

namespace ClusterLog.Client.Hosting;

/// <summary>
/// Registers typed handlers. A message that cannot be read, or that keeps failing, becomes a dead letter with its
/// exception, and the host keeps running. Configuration overrides the options, as in <see cref="ClusterLogBuilder"/>.
/// </summary>
public static class ClusterLogHandlers
{
    /// <summary>Sets the format for typed handlers, <see cref="IMessageSender"/> and typed producers' values.</summary>
    public static ClusterLogBuilder UseSerializer(this ClusterLogBuilder builder, MessageSerializer serializer)
    {
        ArgumentNullException.ThrowIfNull(builder);
        builder.Services.AddKeyedSingleton(builder.Key, serializer);
        return builder;
    }

    /// <summary>Handles a topic in order, in a consumer group. Dead letters go to <c>{group}.dead</c>.</summary>
    public static ClusterLogBuilder AddGroupHandler<TMessage, THandler>(
        this ClusterLogBuilder builder, string group, string topic, HandlerOptions? handling = null)
        where THandler : class, IHandler<TMessage> =>
        builder.AddGroupHandler<TMessage, THandler>(new() { Group = group, Topics = [topic] }, handling);

    /// <summary>Handles topics in order, in a consumer group. Dead letters go to <c>{group}.dead</c>.</summary>
    public static ClusterLogBuilder AddGroupHandler<TMessage, THandler>(
        this ClusterLogBuilder builder, GroupConsumerOptions options, HandlerOptions? handling = null)
        where THandler : class, IHandler<TMessage> =>
        new TypedHandler<TMessage>(builder, typeof(THandler)).AddToGroup(options, handling, Call<TMessage, THandler>);

    /// <summary>Handles a topic in a consumer group with a delegate.</summary>
    public static ClusterLogBuilder AddGroupHandler<TMessage>(
        this ClusterLogBuilder builder,
        string group,
        string topic,
        Func<TMessage, MessageContext, Task> handler,
        HandlerOptions? handling = null) =>
        builder.AddGroupHandler(new() { Group = group, Topics = [topic] }, handler, handling);

    /// <summary>Handles topics in a consumer group with a delegate.</summary>
    public static ClusterLogBuilder AddGroupHandler<TMessage>(
        this ClusterLogBuilder builder,
        GroupConsumerOptions options,
        Func<TMessage, MessageContext, Task> handler,
        HandlerOptions? handling = null) =>
        new TypedHandler<TMessage>(builder, handlerType: null).AddToGroup(options, handling, handler);

    /// <summary>
    /// Handles an existing queue or subscription, whose settings decide about retries. If it has no failure limit,
    /// the fifth failure rejects the message. If it has no dead-letter topic, it then gets <c>{queue}.dead</c>.
    /// </summary>
    public static ClusterLogBuilder AddQueueHandler<TMessage, THandler>(
        this ClusterLogBuilder builder, string queue, WorkerOptions? options = null)
        where THandler : class, IHandler<TMessage> =>
        new TypedHandler<TMessage>(builder, typeof(THandler)).AddToQueue(queue, options, Call<TMessage, THandler>);

    /// <inheritdoc cref="AddQueueHandler{TMessage, THandler}"/>
    public static ClusterLogBuilder AddQueueHandler<TMessage>(
        this ClusterLogBuilder builder,
        string queue,
        Func<TMessage, MessageContext, Task> handler,
        WorkerOptions? options = null) =>
        new TypedHandler<TMessage>(builder, handlerType: null).AddToQueue(queue, options, handler);

    /// <summary>Answers the requests in an existing queue. A failure is reported to the sender.</summary>
    public static ClusterLogBuilder AddRequestHandler<TRequest, TReply, THandler>(
        this ClusterLogBuilder builder, string queue, WorkerOptions? options = null)
        where THandler : class, IHandler<TRequest, TReply> =>
        new TypedHandler<TRequest>(builder, typeof(THandler)).AddToRequests(
            queue,
            options,
            static (request, context) => context.Services.GetRequiredService<THandler>().HandleAsync(request, context));

    /// <inheritdoc cref="AddRequestHandler{TRequest, TReply, THandler}"/>
    public static ClusterLogBuilder AddRequestHandler<TRequest, TReply>(
        this ClusterLogBuilder builder,
        string queue,
        Func<TRequest, MessageContext, Task<TReply>> handler,
        WorkerOptions? options = null) =>
        new TypedHandler<TRequest>(builder, handlerType: null).AddToRequests(queue, options, handler);

    private static Task Call<TMessage, THandler>(TMessage message, MessageContext context)
        where THandler : IHandler<TMessage> =>
        context.Services.GetRequiredService<THandler>().HandleAsync(message, context);
}
