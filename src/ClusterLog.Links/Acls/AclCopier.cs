using ClusterLog.Broker.Foundation.Options;
using ClusterLog.Broker.Services;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Links.Checking;
using ClusterLog.Links.Local;
using ClusterLog.Links.Native;
using ClusterLog.Links.Rounds;
using ClusterLog.Links.Schemas;
using ClusterLog.Links.Sources;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Links;
using ClusterLog.Protocol.Security;
using ClusterLog.Protocol.Text;
using ClusterLog.Replication.Foundation;

namespace ClusterLog.Links.Acls;

/// <summary>Copies the ACLs of a link's resources. <see cref="AclPlan"/> decides which.</summary>
internal sealed class AclCopier(SourceContext context, ILinkSource source) : IStateCopier
{
    private const int AclsPerCommand = 500;

    public TimeSpan Interval => TimeSpan.FromSeconds(5);

    private ClientServices Services => context.Services;

    public async Task CopyAsync(CopyRound round, ICollection<LinkFinding> findings, CancellationToken cancellationToken)
    {
        if (CopyAclsCommand.HasEnded(round.Link)
            || await PlanAsync(round.Link, [], findings, cancellationToken) is not { } plan)
        {
            return;
        }

        var snapshot = Services.Metadata.Snapshot;
        var owned = OwnedBy(snapshot, round.Link);
        var added = plan.Wanted.Except(owned).Except(CopyAclsCommand.FindPermanent(snapshot)).ToHashSet();

        // Whichever command fails, no allow is left without its denies.
        var changes = owned.Except(plan.Wanted).Concat(added)
            .OrderBy(acl => added.Contains(acl) ? (acl.IsDeny ? 1 : 2) : (acl.IsDeny ? 3 : 0));
        try
        {
            foreach (var part in changes.Chunk(AclsPerCommand))
            {
                await CommitAsync(round.Link, part.ToLookup(added.Contains), cancellationToken);
            }
        }
        catch (BrokerException error) when (error.Code == ErrorCode.InvalidArgument)
        {
            findings.Add(new(FindingSeverity.Warning, "acl", "", $"Some ACLs are not copied. {error.Message}"));
        }
    }

    public async Task CheckAsync(
        SourceCluster cluster,
        LinkInfo? existing,
        ICollection<LinkFinding> findings,
        CancellationToken cancellationToken)
    {
        var scope = new CheckScope(cluster, existing, Services.Metadata.Snapshot);
        if (context.Definition.CopiesAcls && scope.Promoted.Count > 0)
        {
            await FindLateAsync(scope, findings, cancellationToken);
        }

        if (scope.HasEnded)
        {
            return;
        }

        var planned = scope.Open.Where(name => !Services.Metadata.Snapshot.Topics.ContainsKey(name));
        if (await PlanAsync(existing ?? new(0, context.Definition), planned, findings, cancellationToken) is { } plan)
        {
            findings.Add(FindingList.Summary("acl", HumanFormat.Count(plan.Wanted.Count, "ACL")));
        }
    }

    // Wider rules were narrowed when they were copied, and a deny is how operators keep clients off the source.
    private async Task FindLateAsync(CheckScope scope, ICollection<LinkFinding> findings, CancellationToken token)
    {
        if (await source.ReadAclsAsync(findings, token) is not [_, ..] acls)
        {
            return;
        }

        const string Compared = "For promoted topics, only the allow rules that name them exactly were compared.";
        findings.Add(new(FindingSeverity.Info, "acl", "", Compared));
        var grants = acls.Where(acl => acl is { ResourceType: AclResourceType.Topic, IsPrefix: false, IsDeny: false }
            && scope.Promoted.Contains(acl.ResourceName));
        foreach (var acl in grants.Except(Services.Metadata.Snapshot.Security.Acls.Entries))
        {
            const string Message = "The ACL exists only at the source, and the link no longer copies it.";
            findings.Add(new(FindingSeverity.Warning, "acl", $"{acl}", Message));
        }
    }

    private static HashSet<AclEntry> OwnedBy(MetadataSnapshot snapshot, LinkInfo link) =>
        [.. snapshot.Security.CopiedAcls.Where(one => one.LinkId == link.Id).Select(static one => one.Acl)];

    /// <summary>Null if the source's ACLs are unknown, so that nothing may change.</summary>
    private async Task<AclPlan?> PlanAsync(
        LinkInfo link, IEnumerable<string> planned, ICollection<LinkFinding> findings, CancellationToken token)
    {
        if (!context.Definition.CopiesAcls || await source.ReadAclsAsync(findings, token) is not { } acls)
        {
            return null;
        }

        // The round's link may lack mirrors that were created since, which would then count as local topics.
        var snapshot = Services.Metadata.Snapshot;
        link = LinkRules.Find(snapshot, link.Id) ?? link;
        var topics = link.Mirrors.Values.ToLookup(static one => one.State == MirrorState.Promoted, one => one.Topic);
        var mirrors = topics[false].Concat(planned).ToHashSet();
        var (types, leaders) = (acls.Select(static acl => acl.ResourceType).ToHashSet(), new LocalLeaders(Services));
        var hasGroups = types.Contains(AclResourceType.Group);
        var offsets = hasGroups && mirrors.Count > 0 ? await source.ReadOffsetsAsync(mirrors, [], token) : [];
        var resources = new LinkResources(snapshot, link, mirrors)
        {
            SourceGroups = [.. offsets.Select(static offset => offset.Group).Distinct()],
            SourceSubjects = types.Contains(AclResourceType.Subject) ? await ListSubjectsAsync(token) : [],
            LocalGroups = hasGroups ? await leaders.ListGroupsAsync(link.Id, token) : [],
            LocalTransactionalIds =
                types.Contains(AclResourceType.TransactionalId) ? await leaders.ListTransactionalIdsAsync(token) : [],
        };
        var plan = new AclPlan(acls, resources, OwnedBy(snapshot, link), [.. topics[true]]);
        foreach (var finding in plan.Findings.Concat(FindUnusable(snapshot, plan)))
        {
            findings.Add(finding);
        }

        return plan;
    }

    // Only ClusterLog has ACLs on subjects.
    private async Task<IReadOnlyList<string>> ListSubjectsAsync(CancellationToken cancellationToken)
    {
        try
        {
            return context.Definition.CopiesSchemas && source is NativeSource native
                ? await new NativeRegistry(() => native.Client.Admin.Schemas).ListSubjectsAsync(cancellationToken)
                : [];
        }
        catch (UnauthorizedAccessException)
        {
            // The link then copies no subjects, and the schema copier reports it.
            return [];
        }
    }

    private IEnumerable<LinkFinding> FindUnusable(MetadataSnapshot snapshot, AclPlan plan)
    {
        if (plan.Wanted.Count > 0 && Services.Options.Authorization.Mode != AuthorizationMode.Enforce)
        {
            const string Message = "This cluster does not enforce the copied ACLs. Set Authorization.Mode=Enforce.";
            yield return new(FindingSeverity.Warning, "acl", "", Message);
        }

        var users = snapshot.Security.Users;
        var known = users.Keys.Append(SecurityNames.Any).Append(SecurityNames.Anonymous)
            .Select(static user => SecurityNames.UserPrefix + user)
            .Concat(users.Values.SelectMany(static user => user.Roles).Select(role => SecurityNames.RolePrefix + role));
        var unknown = plan.Wanted.Select(static acl => acl.Principal).Except(known);
        foreach (var name in unknown.Order(StringComparer.Ordinal))
        {
            var message = name.StartsWith(SecurityNames.RolePrefix, StringComparison.Ordinal)
                ? "It has ACLs, but no user here has this role. A link does not copy users or their roles."
                : "It has ACLs, but no account here. Create one, unless it logs in with a certificate or a token.";
            yield return new(FindingSeverity.Warning, "user", name, message);
        }
    }

    private async Task CommitAsync(LinkInfo link, ILookup<bool, AclEntry> byIsAdded, CancellationToken token)
    {
        var command = new CopyAclsCommand(link.Id, [.. byIsAdded[true]], [.. byIsAdded[false]]);
        try
        {
            // The preview keeps a refusal, which every round would repeat, out of the log.
            Services.MetadataService.Preview(command);
        }
        catch (BrokerException error) when (error.Code == ErrorCode.InvalidArgument && command.Added.Any(IsAllow))
        {
            // Revocations and denies must work in a full cluster.
            var restrictions = byIsAdded[true].Where(static acl => acl.IsDeny).Concat(byIsAdded[false].Where(IsAllow));
            if (restrictions.Any())
            {
                await CommitAsync(link, restrictions.ToLookup(static acl => acl.IsDeny), token);
            }

            throw;
        }

        await Services.MetadataService.CommitAsync(command, Services.AdminTimeout(0), token);
        foreach (var (acl, verb) in byIsAdded.SelectMany(acls => acls.Select(acl => (acl, acls.Key ? "add" : "drop"))))
        {
            Services.Audit.RecordCopy(link.Name, "CopyAcls", "cluster", $"{verb} ACL: {acl}");
        }

        static bool IsAllow(AclEntry acl) => !acl.IsDeny;
    }
}
