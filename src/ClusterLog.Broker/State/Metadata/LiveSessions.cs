using System.Globalization;
using ClusterLog.Protocol.Catalog;
using ClusterLog.Protocol.Security;

namespace ClusterLog.Broker.State.Metadata;

/// <summary>
/// The open broker sessions at one metadata version. A broker's gateways take attachments and leases in its session,
/// and all of them are released when it ends. A session is a catalog entry, and its id is that entry's version.
/// </summary>
/// <param name="Version">The metadata version.</param>
/// <param name="Open">At most one for each broker.</param>
internal sealed record LiveSessions(long Version, (int Broker, long Id)[] Open)
{
    /// <summary>Only brokers write entries of this kind.</summary>
    public const string Kind = "clusterlog.broker-session";

    public const string EndedMessage = "The cluster has declared the caller's broker dead and ended its session.";

    public static LiveSessions None { get; } = new(0, []);

    public static CatalogKey KeyOf(int broker) =>
        new(Kind, AclResourceType.Cluster, SecurityNames.Any, broker.ToString(CultureInfo.InvariantCulture));

    public static LiveSessions Of(MetadataSnapshot snapshot)
    {
        List<(int, long)> open = [];
        foreach (var entry in snapshot.Catalog.List(Kind))
        {
            if (int.TryParse(entry.Key.Name, CultureInfo.InvariantCulture, out var broker))
            {
                open.Add((broker, entry.Version));
            }
        }

        return new((long)snapshot.Version.Value, [.. open]);
    }

    /// <summary>The id of a broker's session; 0 for none.</summary>
    public long IdOf(int broker) => Array.Find(Open, session => session.Broker == broker).Id;

    /// <summary>False for 0, which stands for no session, and for a session that is newer than this version.</summary>
    public bool HasEnded(long id)
    {
        foreach (var session in Open)
        {
            if (session.Id == id)
            {
                return false;
            }
        }

        return id > 0 && id <= Version;
    }
}
