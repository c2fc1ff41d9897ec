using ClusterLog.Protocol;
using ClusterLog.Simulation.Brokers;

namespace ClusterLog.Simulation.Sites;

/// <summary>The outcome of a native request.</summary>
internal sealed record Answer<TResponse>(ErrorCode Error, string Message)
{
    public bool IsOk => Error == ErrorCode.None;

    /// <summary>Set only if the request succeeded.</summary>
    public TResponse Body { get; init; } = default!;

    public int Bytes { get; init; }

    /// <summary>The process that answered; null if none did.</summary>
    public BrokerLife? From { get; init; }
}
