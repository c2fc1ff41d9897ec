namespace ClusterLog.Client.Hosting;

/// <summary>Handles the messages of a group or a queue. Resolved from a new service scope for each attempt.</summary>
public interface IHandler<in TMessage>
{
    /// <summary>Returning completes the message. An exception causes a retry, and finally a dead letter.</summary>
    Task HandleAsync(TMessage message, MessageContext context);
}

/// <summary>Answers the requests in a queue. Resolved from a new service scope for each attempt.</summary>
public interface IHandler<in TRequest, TReply>
{
    /// <summary>Returns the reply. An exception causes a retry, and finally fails the sender's call.</summary>
    Task<TReply> HandleAsync(TRequest request, MessageContext context);
}
