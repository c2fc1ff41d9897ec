using ClusterLog.Broker.State.Metadata;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Catalog;
using ClusterLog.Protocol.Push;
using ClusterLog.Protocol.Redrives;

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
            .. snapshot.Catalog.Entries.Where(static one => !IsStatus(one))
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

    /// <summary>What brokers report by themselves. A job that was accepted and then lacked a right says so.</summary>
    private static bool IsStatus(CatalogEntry entry) =>
        entry.Key.Kind is Attachment.Kind or LiveSessions.Kind or PushFailure.Kind
        || (entry.Key.Kind == StoredRedrive.Kind && entry.Writer.EndsWith(AccessCluster.User, StringComparison.Ordinal)
            && StoredRedrive.Of(entry)?.State == RedriveState.Failed);
}
