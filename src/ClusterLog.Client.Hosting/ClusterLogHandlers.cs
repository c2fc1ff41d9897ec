using System.Diagnostics.CodeAnalysis;
using ClusterLog.Client.Hosting.Dispatching;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;

namespace ClusterLog.Client.Hosting;

/// <summary>
/// Registers typed handlers. Those of one queue, or of one topic in a group, get the messages of their own
/// <see cref="MessageTypeAttribute">types</see>, and share their options. A message that has no handler, cannot be read
/// or keeps failing becomes a dead letter with its exception, and the host keeps running. Configuration overrides the
/// options, as in <see cref="ClusterLogBuilder"/>.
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
    public static ClusterLogBuilder AddGroupHandler<TMessage, [DynamicallyAccessedMembers(Trimming.Service)] THandler>(
        this ClusterLogBuilder builder, string group, string topic, HandlerOptions? handling = null)
        where THandler : class, IHandler<TMessage> =>
        builder.AddGroupHandler<TMessage, THandler>(new() { Group = group, Topics = [topic] }, handling);

    /// <summary>Handles topics in order, in a consumer group. Dead letters go to <c>{group}.dead</c>.</summary>
    public static ClusterLogBuilder AddGroupHandler<TMessage, [DynamicallyAccessedMembers(Trimming.Service)] THandler>(
        this ClusterLogBuilder builder, GroupConsumerOptions options, HandlerOptions? handling = null)
        where THandler : class, IHandler<TMessage> =>
        AddToGroup<TMessage>(builder, options, handling, Register<THandler>(builder), Call<TMessage, THandler>);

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
        AddToGroup(builder, options, handling, handlerClass: null, handler);

    /// <summary>
    /// Handles an existing queue or subscription, whose settings decide about retries. If it has no failure limit,
    /// the fifth failure rejects the message. If it has no dead-letter topic, it then gets <c>{queue}.dead</c>.
    /// </summary>
    public static ClusterLogBuilder AddQueueHandler<TMessage, [DynamicallyAccessedMembers(Trimming.Service)] THandler>(
        this ClusterLogBuilder builder, string queue, WorkerOptions? options = null)
        where THandler : class, IHandler<TMessage> =>
        AddToQueue<TMessage>(builder, queue, options, Register<THandler>(builder), Call<TMessage, THandler>);

    /// <inheritdoc cref="AddQueueHandler{TMessage, THandler}"/>
    public static ClusterLogBuilder AddQueueHandler<TMessage>(
        this ClusterLogBuilder builder,
        string queue,
        Func<TMessage, MessageContext, Task> handler,
        WorkerOptions? options = null) =>
        AddToQueue(builder, queue, options, handlerClass: null, handler);

    /// <summary>Answers the requests in an existing queue. A failure is reported to the sender.</summary>
    public static ClusterLogBuilder AddRequestHandler<
        TRequest, TReply, [DynamicallyAccessedMembers(Trimming.Service)] THandler>(
        this ClusterLogBuilder builder, string queue, WorkerOptions? options = null)
        where THandler : class, IHandler<TRequest, TReply> =>
        AddToRequests<TRequest, TReply>(
            builder,
            queue,
            options,
            Register<THandler>(builder),
            static (request, context) => context.Services.GetRequiredService<THandler>().HandleAsync(request, context));

    /// <inheritdoc cref="AddRequestHandler{TRequest, TReply, THandler}"/>
    public static ClusterLogBuilder AddRequestHandler<TRequest, TReply>(
        this ClusterLogBuilder builder,
        string queue,
        Func<TRequest, MessageContext, Task<TReply>> handler,
        WorkerOptions? options = null) =>
        AddToRequests(builder, queue, options, handlerClass: null, handler);

    private static ClusterLogBuilder AddToGroup<TMessage>(
        ClusterLogBuilder builder,
        GroupConsumerOptions options,
        HandlerOptions? handling,
        Type? handlerClass,
        Func<TMessage, MessageContext, Task> handler)
    {
        ArgumentNullException.ThrowIfNull(options);
        var group = Check(builder, isGroup: true, options.Group, handler);
        return builder.Add(new MessageHandler<TMessage>(group, handler)
        {
            Class = handlerClass,
            Group = options,
            Handling = handling,
        });
    }

    private static ClusterLogBuilder AddToQueue<TMessage>(
        ClusterLogBuilder builder,
        string name,
        WorkerOptions? options,
        Type? handlerClass,
        Func<TMessage, MessageContext, Task> handler)
    {
        var queue = Check(builder, isGroup: false, name, handler);
        return builder.Add(new MessageHandler<TMessage>(queue, handler) { Class = handlerClass, Worker = options });
    }

    private static ClusterLogBuilder AddToRequests<TRequest, TReply>(
        ClusterLogBuilder builder,
        string name,
        WorkerOptions? options,
        Type? handlerClass,
        Func<TRequest, MessageContext, Task<TReply>> handler)
    {
        var queue = Check(builder, isGroup: false, name, handler);
        return builder.Add(
            new RequestHandler<TRequest, TReply>(queue, handler) { Class = handlerClass, Worker = options });
    }

    private static Endpoint Check(ClusterLogBuilder builder, bool isGroup, string name, Delegate handler)
    {
        ArgumentNullException.ThrowIfNull(builder);
        ArgumentException.ThrowIfNullOrEmpty(name);
        ArgumentNullException.ThrowIfNull(handler);
        return new Endpoint(builder.Key, isGroup, name);
    }

    private static Type Register<[DynamicallyAccessedMembers(Trimming.Service)] THandler>(ClusterLogBuilder builder)
        where THandler : class
    {
        ArgumentNullException.ThrowIfNull(builder);
        builder.Services.TryAddScoped<THandler>();
        return typeof(THandler);
    }

    private static Task Call<TMessage, THandler>(TMessage message, MessageContext context)
        where THandler : IHandler<TMessage> =>
        context.Services.GetRequiredService<THandler>().HandleAsync(message, context);
}
