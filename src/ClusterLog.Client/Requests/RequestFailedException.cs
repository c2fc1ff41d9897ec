namespace ClusterLog.Client;

/// <summary>
/// Thrown when the responder fails to process a request. The message describes its handler's exception.
/// </summary>
public sealed class RequestFailedException : ClusterLogException
{
    /// <summary>Creates an exception with a default message.</summary>
    public RequestFailedException()
        : this("The responder failed to handle a request.")
    {
    }

    /// <summary>Creates an exception with a message.</summary>
    public RequestFailedException(string message)
        : base(message)
    {
    }

    /// <summary>Creates an exception with a message and an inner exception.</summary>
    public RequestFailedException(string message, Exception innerException)
        : base(message, innerException)
    {
    }
}
