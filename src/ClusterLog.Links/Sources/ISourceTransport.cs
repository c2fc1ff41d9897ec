using ClusterLog.Protocol.Messages;

namespace ClusterLog.Links.Sources;

/// <summary>Carries a link's requests to one broker of its source, in the place of a socket.</summary>
internal interface ISourceTransport
{
    long ReceivedBytes { get; }

    /// <summary>Identifies the connection of the last call. It changes after a failure or a restart.</summary>
    object? Connection { get; }

    /// <summary>Fails as the link's own connections do, at the latest after a silence of this length.</summary>
    Task<TResponse> CallAsync<TRequest, TResponse>(
        TRequest request, TimeSpan silenceMax, CancellationToken cancellationToken)
        where TRequest : IRequest<TRequest, TResponse>
        where TResponse : IWireFields<TResponse>;
}
