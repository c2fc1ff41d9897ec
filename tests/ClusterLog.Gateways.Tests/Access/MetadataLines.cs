using ClusterLog.Broker.State.Metadata;
using ClusterLog.Protocol.Catalog;

namespace ClusterLog.Gateways.Tests.Access;

/// <summary>The metadata that a refused operation must leave as it is.</summary>
internal static class MetadataLines
{
    public static string[] Of(MetadataSnapshot snapshot)
    {
        object?[] parts =
        [
            .. snapshot.Topics.Values.Select(static one => (one.Name, one.Id, one.Config, one.Partitions.Length)),
            .. snapshot.Subscriptions.Values.Select(static one => (one.Name, one.Id, one.Settings)),
            .. snapshot.Catalog.Entries.Where(static one => one.Key.Kind is not (Attachment.Kind or LiveSessions.Kind))
                .Select(static one => (one.Key, one.Version)),
            .. snapshot.Brokers.Values.Select(static one => one.State),
            .. snapshot.Security.Users.Values.Select(static one => (one.Name, one.CredentialVersion, one.Roles.Length)),
            .. snapshot.Security.Acls.Entries,
            .. snapshot.Security.Quotas,
            (snapshot.Schemas.SizeBytes, snapshot.Schemas.RecentChanges.LastOrDefault().Id),
            .. snapshot.Security.Tenants.All.Select(static one => (one.Name, one.Limits)),
        ];
        return Array.ConvertAll(parts, static part => $"{part}");
    }
}
