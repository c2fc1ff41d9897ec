using ClusterLog.Broker.Services;
using ClusterLog.Protocol.Links;

namespace ClusterLog.Links.Sources;

/// <summary>What a source needs to connect.</summary>
/// <param name="Services">Those of the broker that runs the link.</param>
internal sealed record SourceContext(LinkDefinition Definition, LinkSecrets Secrets, ClientServices Services)
{
    /// <summary>Replaces the sockets to a ClusterLog source, by host and port. Only the simulator sets it.</summary>
    public Func<string, int, ISourceTransport>? OpenTransport { get; init; }
}
