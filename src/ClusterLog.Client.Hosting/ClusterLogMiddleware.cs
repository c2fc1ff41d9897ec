using System.Diagnostics.CodeAnalysis;
using ClusterLog.Client.Hosting.Dispatching;
using ClusterLog.Client.Hosting.Sending;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;

namespace ClusterLog.Client.Hosting;

/// <summary>Registers middleware for all typed handlers or sends of a client. The first one is the outermost.</summary>
public static class ClusterLogMiddleware
{
    /// <summary>Wraps each attempt of a typed handler. The delegate's second argument runs the rest.</summary>
    public static ClusterLogBuilder UseHandlerMiddleware(
        this ClusterLogBuilder builder, Func<MessageContext, Func<Task>, Task> middleware)
    {
        ArgumentNullException.ThrowIfNull(builder);
        ArgumentNullException.ThrowIfNull(middleware);
        builder.Services.AddSingleton(new HandlerStep(builder.Key, Class: null, middleware));
        return builder;
    }

    /// <summary>Wraps each attempt of a typed handler with a scoped service.</summary>
    public static ClusterLogBuilder UseHandlerMiddleware<[DynamicallyAccessedMembers(Trimming.Service)] TMiddleware>(
        this ClusterLogBuilder builder)
        where TMiddleware : class, IHandlerMiddleware
    {
        ArgumentNullException.ThrowIfNull(builder);
        builder.Services.TryAddScoped<TMiddleware>();
        builder.Services.AddSingleton(new HandlerStep(
            builder.Key,
            typeof(TMiddleware),
            static (context, next) => context.Services.GetRequiredService<TMiddleware>().InvokeAsync(context, next)));
        return builder;
    }

    /// <summary>
    /// Wraps each send of <see cref="IMessageSender"/> and <see cref="MessageContext"/>. The delegate's second argument
    /// runs the rest.
    /// </summary>
    public static ClusterLogBuilder UseSendMiddleware(
        this ClusterLogBuilder builder, Func<SendContext, Func<Task>, Task> middleware)
    {
        ArgumentNullException.ThrowIfNull(builder);
        ArgumentNullException.ThrowIfNull(middleware);
        builder.Services.AddSingleton(new SendStep(builder.Key, middleware));
        return builder;
    }

    /// <summary>Wraps each send with a singleton service.</summary>
    public static ClusterLogBuilder UseSendMiddleware<[DynamicallyAccessedMembers(Trimming.Service)] TMiddleware>(
        this ClusterLogBuilder builder)
        where TMiddleware : class, ISendMiddleware
    {
        ArgumentNullException.ThrowIfNull(builder);
        builder.Services.TryAddSingleton<TMiddleware>();

        // Resolved at the first send, so that it can depend on the sender.
        builder.Services.AddSingleton(services => new SendStep(
            builder.Key, (context, next) => services.GetRequiredService<TMiddleware>().InvokeAsync(context, next)));
        return builder;
    }
}
