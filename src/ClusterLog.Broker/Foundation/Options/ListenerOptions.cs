using ClusterLog.Replication.Foundation;

namespace ClusterLog.Broker.Foundation.Options;

/// <summary>A listener for the clients of another protocol. Per broker.</summary>
internal abstract class ListenerOptions
{
    /// <summary>Null, the default, turns the listener off.</summary>
    public ListenAddress? Listen { get; set; }

    /// <summary>A second address to bootstrap from, which <c>dev</c> sets. Not a setting.</summary>
    internal ListenAddress? Alias { get; set; }

    internal IEnumerable<ListenAddress> Addresses => new[] { Alias, Listen }.OfType<ListenAddress>();
}
