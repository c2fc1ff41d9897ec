using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Broker.Native;

/// <summary>Gives each fetch request a <see cref="Fetch"/> that serves it: one that has served before, where there is any.</summary>
internal sealed class FetchHandler(ClientServices services)
{
    /// <summary>What all spares of a broker may keep: some thousand fetches of a few partitions. Beyond it new ones are made.</summary>
    private const int SparesBytesMax = 8 << 20;

    /// <summary>What one may keep: some hundred partitions, or some thousand batches. A larger one serves once.</summary>
    private const int SpareBytesMax = 512 << 10;

    private readonly SizedSpares<Fetch> _spares = new(SparesBytesMax, SpareBytesMax);

    /// <summary>Starts the request whose body is in the reader.</summary>
    public void Handle(ref WireReader reader, ClientRequest request) =>
        (_spares.Take() ?? new Fetch(services, _spares)).Start(ref reader, request);
}
