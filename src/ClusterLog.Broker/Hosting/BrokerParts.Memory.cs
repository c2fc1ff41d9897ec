using ClusterLog.Broker.Foundation.Telemetry;
using ClusterLog.Storage.Payloads;

namespace ClusterLog.Broker.Hosting;

/// <content>The broker's own pools and buffers.</content>
internal sealed partial class BrokerParts
{
    /// <summary>Memory that was not needed for so long goes back to the system.</summary>
    private static readonly TimeSpan TrimInterval = TimeSpan.FromSeconds(1);

    /// <summary>What segments are read into.</summary>
    public ReadMemory Reads { get; } = new();

    private void TrimMemory()
    {
        Payloads.Trim();
        Reads.Trim();
    }

    private MemoryGauge[] GaugeMemory() =>
    [
        new("payloads", Payloads.UsedBytes),
        new("payloads_free", Payloads.FreeBytes),
        new("reads", Reads.UsedBytes),
        new("reads_free", Reads.FreeBytes),
        new("clients", Clients.BytesBuffered.Taken),
        new("peers", Mesh.Status.Sum(static peer => peer.OutboundBytes)),
    ];
}
