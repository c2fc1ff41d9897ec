using ClusterLog.Broker.State.Metadata;
using ClusterLog.Protocol.Links;
using ClusterLog.Replication.Peers;

namespace ClusterLog.Broker.Services;

/// <summary>
/// Runs this broker's share of the links, from its creation until it is disposed. It is in an assembly of its own,
/// which loads with the first link or check. Callers have authorized the request. Thread safe.
/// </summary>
internal interface ILinkEngine : IAsyncDisposable
{
    /// <summary>Collects a link's state from the brokers. It does not contact the source.</summary>
    Task<LinkDescription> DescribeAsync(LinkInfo link, CancellationToken cancellationToken);

    /// <summary>Reads the source and reports what would not carry over. It changes nothing.</summary>
    /// <param name="existing">The link that is checked; null for one that is only planned.</param>
    Task<IReadOnlyList<LinkFinding>> CheckAsync(
        LinkDefinition definition, LinkSecrets secrets, LinkInfo? existing, CancellationToken cancellationToken);

    /// <summary>Answers the engine of another broker.</summary>
    PeerRouter PeerCalls { get; }
}
