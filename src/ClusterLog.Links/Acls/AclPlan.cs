using ClusterLog.Protocol.Links;
using ClusterLog.Protocol.Security;
using ClusterLog.Protocol.Text;

namespace ClusterLog.Links.Acls;

/// <summary>
/// The ACLs that a link should have here. Invariants: no rule reaches beyond the source's rule from which it comes, and
/// on the link's resources each wanted allow comes with the source's denies.
/// </summary>
internal sealed class AclPlan
{
    private readonly Dictionary<AclResourceType, LinkedNames> _names;
    private readonly IReadOnlySet<AclEntry> _owned;
    private readonly IReadOnlyList<string> _promoted;

    // The principals with rules on promoted topics. Their applications run here, and may create resources.
    private readonly HashSet<string> _moved;

    /// <param name="owned">The ACLs that the link has added.</param>
    /// <param name="promoted">The link's promoted topics, whose rights no longer follow the source.</param>
    public AclPlan(
        IReadOnlyList<AclEntry> source,
        LinkResources resources,
        IReadOnlySet<AclEntry> owned,
        IReadOnlyList<string> promoted)
    {
        (_owned, _promoted) = (owned, promoted);
        _moved = [.. owned.Where(acl => PromotedIn(acl, NameScope.Of(acl)).Any()).Select(static acl => acl.Principal)];
        _names = resources.Sort([.. resources.Snapshot.Security.Acls.Entries.Except(source).Except(owned)]);
        foreach (var allow in source.Where(static acl => !acl.IsDeny))
        {
            AddAllow(allow);
        }

        var allowed = Wanted.Select(static acl => (acl.ResourceType, Scope: NameScope.Of(acl))).Distinct()
            .ToLookup(static one => one.ResourceType, static one => one.Scope);
        foreach (var deny in source.Where(static acl => acl.IsDeny))
        {
            AddDeny(deny, allowed[deny.ResourceType]);
        }

        KeepPromoted();
    }

    public HashSet<AclEntry> Wanted { get; } = [];

    public List<LinkFinding> Findings { get; } = [];

    private static string? Validate(AclEntry acl) =>
        SecurityValidation.Check(new SecurityChange(SecurityAction.AddAcls) { Acls = [acl] });

    private void AddAllow(AclEntry allow)
    {
        if (allow is { ResourceType: AclResourceType.Cluster, Operation: not AclOperation.IdempotentWrite })
        {
            Warn(allow, "is not copied: a link grants no rights on this cluster. Add it yourself if it is needed.");
            return;
        }

        Add(allow, Narrow(allow, out var isPartial));
        if (isPartial)
        {
            Warn(allow, NameScope.Of(allow).IsPrefix
                ? "covers only the resources that the link copies, because it would also reach others here."
                : "is not copied, because its resource is this cluster's own. Add it yourself if it is needed.");
        }
    }

    // A deny is narrowed too, so that it stops no local application, but never further than the allows are.
    private void AddDeny(AclEntry deny, IEnumerable<NameScope> allowed)
    {
        if (deny.ResourceType == AclResourceType.Cluster)
        {
            if (deny.Operation is not (AclOperation.IdempotentWrite or AclOperation.All))
            {
                return;
            }

            deny = deny with { Operation = AclOperation.IdempotentWrite };
        }

        var scopes = Narrow(deny, out _);
        var further = allowed.Select(NameScope.Of(deny).Intersect).OfType<NameScope>()
            .Where(part => !scopes.Exists(scope => scope.Covers(part)))
            .Where(part => _owned.Contains(part.ApplyTo(deny)) || !PromotedIn(deny, part).Any());
        Add(deny, scopes.Concat(further));
    }

    private void Add(AclEntry acl, IEnumerable<NameScope> scopes)
    {
        foreach (var rule in scopes.Select(scope => scope.ApplyTo(acl)))
        {
            if (Validate(rule) is { } problem)
            {
                Warn(rule, $"is not copied. {problem}");
            }
            else
            {
                Wanted.Add(rule);
            }
        }
    }

    private List<NameScope> Narrow(AclEntry acl, out bool isPartial)
    {
        isPartial = false;
        if (!_names.TryGetValue(acl.ResourceType, out var names))
        {
            return [NameScope.Of(acl)];
        }

        return names.Narrow(NameScope.Of(acl), Stays, out isPartial);

        bool Stays(NameScope scope) => _owned.Contains(scope.ApplyTo(acl))
            && (_moved.Contains(acl.Principal) || !names.Foreign.Any(scope.Covers));
    }

    // An application that has moved here keeps its rights when they are cleaned up at the source.
    private void KeepPromoted()
    {
        foreach (var acl in _owned.Except(Wanted).Where(acl => _moved.Contains(acl.Principal)).ToList())
        {
            Wanted.UnionWith(acl.ResourceType == AclResourceType.Topic
                ? PromotedIn(acl, NameScope.Of(acl)).Select(topic => NameScope.Of(topic).ApplyTo(acl))
                : [acl]);
        }
    }

    private IEnumerable<string> PromotedIn(AclEntry acl, NameScope scope) =>
        acl.ResourceType == AclResourceType.Topic ? _promoted.Where(scope.Covers) : [];

    private void Warn(AclEntry acl, string text) =>
        Findings.Add(new(FindingSeverity.Warning, "acl", PrintableText.Shorten(acl.Principal), $"\"{acl}\" {text}"));
}
