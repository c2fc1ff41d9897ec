namespace ClusterLog.Client.Hosting;

/// <summary>Thrown by a typed handler to dead-letter its message without further attempts.</summary>
public sealed class RejectedMessageException(string message, Exception? innerException = null)
    : Exception(message, innerException);
