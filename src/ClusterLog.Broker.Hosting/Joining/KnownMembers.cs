using System.Collections.Immutable;
using System.Globalization;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Raft;
using ClusterLog.Replication.Foundation;

namespace ClusterLog.Broker.Hosting.Joining;

/// <summary>Who belongs to the cluster, and where, by some broker's metadata.</summary>
/// <param name="Version">The version of the metadata that says so.</param>
/// <param name="ClusterId">The cluster's id; 0 where that metadata has none.</param>
/// <param name="Members">The brokers, in the order of their ids.</param>
internal sealed record KnownMembers(LogIndex Version, long ClusterId, ImmutableArray<PeerAddress> Members)
{
    /// <summary>What a broker that has applied this knows.</summary>
    public static KnownMembers Of(MetadataSnapshot snapshot) =>
        new(snapshot.Version, snapshot.ClusterId, Read(Write(snapshot)));

    /// <summary>The brokers and where they are: "1=host:port,2=host:port".</summary>
    public static string Write(MetadataSnapshot snapshot) =>
        string.Join(',', snapshot.Brokers.Values.Select(static broker =>
            string.Create(CultureInfo.InvariantCulture, $"{broker.BrokerId}={broker.PeerAddress}")));

    /// <summary>The same read; what is no address is left out.</summary>
    public static ImmutableArray<PeerAddress> Read(string members) =>
    [
        .. members
            .Split(',', StringSplitOptions.RemoveEmptyEntries)
            .Select(static member => PeerAddress.TryParse(member, out var address) ? address : null)
            .OfType<PeerAddress>(),
    ];
}
