using System.Diagnostics.CodeAnalysis;

namespace ClusterLog.Client.Hosting;

/// <summary>Wraps typed handlers. Resolved from the service scope of each attempt.</summary>
public interface IHandlerMiddleware
{
    /// <summary>Returning completes the message, also without a call of <paramref name="next"/>.</summary>
    /// <param name="next">Runs the later middleware and the handler.</param>
    [SuppressMessage("Naming", "CA1716", Justification = "The name is that of ASP.NET Core's middleware.")]
    Task InvokeAsync(MessageContext context, Func<Task> next);
}

/// <summary>Wraps the sending of messages. One instance serves all sends, so it must be thread safe.</summary>
public interface ISendMiddleware
{
    /// <summary>Calls <paramref name="next"/>, or throws to refuse the message.</summary>
    /// <param name="next">Runs the later middleware, and sends the context's record.</param>
    [SuppressMessage("Naming", "CA1716", Justification = "The name is that of ASP.NET Core's middleware.")]
    Task InvokeAsync(SendContext context, Func<Task> next);
}
