using ClusterLog.Broker.Foundation.Options;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Client;
using ClusterLog.Links.Sources;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Links;
using ClusterLog.Protocol.Messages;
using ClusterLog.Protocol.Text;

namespace ClusterLog.Links.Native;

/// <summary>Finds what a native source has that a link does not copy, and that this cluster lacks.</summary>
internal sealed class NativeInspection(SourceContext context, ICollection<LinkFinding> findings)
{
    private const int NamesMax = 10;

    public void CheckTopics(SourceCluster cluster, IReadOnlyDictionary<TopicPartition, SourceRange> ranges)
    {
        Report(
            FindingSeverity.Info,
            "topic",
            ranges.Where(static one => one.Value.Stable < one.Value.End).Select(static one => $"{one.Key}"),
            "Records after an open transaction are copied, and can be promoted, only once it has ended");
        Report(
            FindingSeverity.Warning,
            "topic",
            from topic in cluster.Topics where topic.Config?.Durability == Durability.Memory select topic.Name,
            "With durability=memory, a power loss at the source can remove copied records, which stops the copy");
    }

    public async Task CheckAccountsAsync(Admin admin, SourceRights rights, CancellationToken cancellationToken)
    {
        if (!rights.IsEnforced && context.Services.Options.Authorization.Mode == AuthorizationMode.Enforce)
        {
            const string Message = "This cluster enforces ACLs and the source does not. Grant clients their rights.";
            findings.Add(new(FindingSeverity.Warning, "acl", "", Message));
        }

        if (!rights.SeesCluster)
        {
            const string Message = "Users, access keys, quotas and tenants are not copied. To list them here, the "
                + "link's user needs Describe on the source's cluster.";
            findings.Add(new(FindingSeverity.Warning, "user", "", Message));
            return;
        }

        var here = context.Services.Metadata.Snapshot.Security;
        var users = await admin.Security.ListUsersAsync(cancellationToken);
        var keys = await admin.Security.ListAccessKeysAsync(cancellationToken);
        var quotas = await admin.Security.ListQuotasAsync(cancellationToken);
        var tenants = await admin.Tenants.ListAsync(cancellationToken);
        var unknown = users.Select(static user => user.Name).Except(here.Users.Keys);
        var lackingRoles = users
            .Where(user => here.Users.TryGetValue(user.Name, out var known) && user.Roles.Except(known.Roles).Any())
            .Select(static user => user.Name);
        Missing(unknown, "Users, their passwords and their roles");
        Missing(lackingRoles, "The roles of users");
        Missing(keys.Select(static key => key.Id).Except(here.AccessKeys.Keys), "Access keys");
        Missing(quotas.Select(static quota => quota.Key).Except(here.Quotas.Keys), "Quotas");
        Missing(tenants.Select(static one => one.Tenant.Name).Where(one => here.Tenants.Find(one) is null), "Tenants");

        void Missing(IEnumerable<string> names, string what) =>
            Report(FindingSeverity.Warning, "user", names, $"{what} are not copied. Create these here");
    }

    public async Task CheckPushAsync(Admin admin, CancellationToken cancellationToken) => Report(
        FindingSeverity.Warning,
        "queue",
        (await admin.Push.ListAsync(cancellationToken)).Select(static push => push.Subscription),
        "Push targets are not copied. After the promotion, set them again for");

    private void Report(FindingSeverity severity, string kind, IEnumerable<string> names, string message)
    {
        var all = names.Order(StringComparer.Ordinal).ToList();
        if (all.Count > 0)
        {
            var shown = string.Join(", ", all.Take(NamesMax).Select(static name => PrintableText.Shorten(name)));
            var rest = all.Count > NamesMax ? $" and {all.Count - NamesMax} more" : "";
            findings.Add(new(severity, kind, "", $"{message}: {shown}{rest}."));
        }
    }
}
