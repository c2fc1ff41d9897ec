using ClusterLog.Protocol.Tracking;

namespace ClusterLog.Amqp.Management;

/// <summary>What the management API knows about its broker.</summary>
/// <param name="AllowedHosts">Names that the Host header may have, besides IP addresses.</param>
/// <param name="Listeners">The broker's AMQP and management listeners, with RabbitMQ's protocol names.</param>
/// <param name="FindFullDisks">Returns the ids of the brokers whose disks refuse writes.</param>
internal sealed record ManagementOptions(
    int BrokerId,
    string ClusterName,
    IReadOnlyList<string> AllowedHosts,
    IReadOnlyList<(string Protocol, string Host, int Port)> Listeners,
    Func<IReadOnlyList<int>> FindFullDisks)
{
    private static readonly MemoryShare Buffered = new(128 << 20, BytesMin: 64 << 20);

    /// <summary>Request bodies and fetched messages of all requests in progress. Further requests get 503.</summary>
    public int BufferedBytesMax { get; init; } = Buffered.Bytes;

    /// <summary>A client that takes longer to read a reply is cut off, to free its memory.</summary>
    public TimeSpan WriteTimeout { get; set; } = TimeSpan.FromMinutes(2);

    public string Node => NodeOf(BrokerId);

    public static string NodeOf(int brokerId) => $"clusterlog@broker-{brokerId}";
}
