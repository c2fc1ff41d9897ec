using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text;
using ClusterLog.Protocol.Catalog;
using ClusterLog.Protocol.Routing;

namespace ClusterLog.Broker.State.Metadata;

/// <summary>
/// The exchanges and topics that a route leads to, by their names in ACLs. Making it needs Write on each.
/// </summary>
/// <param name="AreExchanges">Whether the names are those of exchanges, and not of topics that store records.</param>
internal readonly record struct RouteTargets(string[] Names, bool AreExchanges = false)
{
    /// <summary>
    /// Identifies the targets in <see cref="CatalogEntry.CheckedTargets"/>, and is never 0. A queue can be replaced
    /// between a check and its commit, so a flag would not do.
    /// </summary>
    public long Fingerprint =>
        BinaryPrimitives.ReadInt64LittleEndian(SHA256.HashData(Encoding.UTF8.GetBytes(string.Join(',', Names)))) | 1;

    /// <summary>No names for other kinds, for malformed entries and for routes that lead nowhere.</summary>
    public static RouteTargets Of(MetadataSnapshot snapshot, CatalogEntry? entry) =>
        RouteGraph.ExchangeBehind(entry) is { } exchange
            ? new([exchange], AreExchanges: true)
            : new(RouteGraph.TopicsBehind(entry, queue => TopicOf(snapshot, queue)));

    // Any subscription is a queue, and its topic can have another name.
    private static string TopicOf(MetadataSnapshot snapshot, string queue) =>
        snapshot.Subscriptions.GetValueOrDefault(queue)?.Topic ?? queue;
}
