using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>One broker in a cluster status.</summary>
/// <param name="Id">1 or higher.</param>
/// <param name="Host">Its client address.</param>
/// <param name="PeerAddress"><c>host:port</c> for other brokers.</param>
/// <param name="HttpAddress"><c>host:port</c> for health and metrics.</param>
/// <param name="Connected">Whether the answering broker is connected to it; true for itself.</param>
[WireRecord]
internal sealed partial record StatusBroker(
    int Id, string Host, int Port, string PeerAddress, string HttpAddress, bool Connected)
{
    /// <summary>Empty if it has none.</summary>
    [WireOptional]
    public string Rack { get; init; } = string.Empty;

    /// <summary>Its replicas move away, and it gets no new ones.</summary>
    [WireOptional(WithPrevious = true)]
    public bool IsDraining { get; init; }
}
