using ClusterLog.Protocol.Links;

namespace ClusterLog.Links.Acls;

/// <summary>The names of one resource type on which a link may grant or deny rights. Immutable.</summary>
/// <param name="included">The link's patterns for this type.</param>
internal sealed class LinkedNames(IReadOnlyList<string> included, IReadOnlyList<string> excluded)
{
    private readonly LinkFilter _filter = new(included, excluded);

    /// <summary>The names that the link copies now.</summary>
    public IReadOnlySet<string> Copied { get; init; } = new HashSet<string>();

    /// <summary>The names of resources that exist here and are not the link's. No new rule covers one.</summary>
    public IReadOnlySet<string> Local { get; init; } = new HashSet<string>();

    /// <summary>
    /// Those of <see cref="Local"/> that belong to other applications, so that a rule which covers one is taken back.
    /// The rest comes from clients of the link's topics, which must not lose their rights by using them.
    /// </summary>
    public IReadOnlySet<string> Foreign { get; init; } = new HashSet<string>();

    /// <summary>Scopes that may hold local resources. No new rule covers one of them as a whole.</summary>
    public IReadOnlyList<NameScope> Reserved { get; init; } = [];

    /// <summary>The parts of a scope that the link may have rules for.</summary>
    /// <param name="stays">Whether the link has the rule for a scope already, and may keep it.</param>
    /// <param name="isPartial">Whether names that the link's filter selects are left out.</param>
    public List<NameScope> Narrow(NameScope scope, Func<NameScope, bool> stays, out bool isPartial)
    {
        isPartial = false;
        if (!scope.IsPrefix)
        {
            var isSelected = _filter.Matches(scope.Text);
            var isLinked = Copied.Contains(scope.Text) || (Local.Contains(scope.Text) ? stays(scope) : isSelected);
            isPartial = isSelected && !isLinked;
            return isLinked ? [scope] : [];
        }

        var parts = new List<NameScope>();
        foreach (var (pattern, isExact) in included.Select(NameScope.OfPattern))
        {
            if (scope.Intersect(pattern) is not { } part)
            {
                continue;
            }

            if (!part.IsPrefix)
            {
                parts.AddRange(Narrow(part, stays, out _));
            }
            else if (isExact && !IsExcluded(part) && (stays(part) || IsFree(part)))
            {
                parts.Add(part);
            }
            else
            {
                isPartial = true;
            }
        }

        // A rule for a group that is named "*" would cover all groups.
        var rest = Copied.Concat(Local.Where(name => scope.Covers(name) && stays(NameScope.Of(name))))
            .Where(name => name != "*" && scope.Covers(name) && !parts.Exists(part => part.Covers(name)));
        return [.. parts, .. rest.Select(NameScope.Of)];
    }

    private bool IsExcluded(NameScope part) =>
        excluded.Any(pattern => part.Intersect(NameScope.OfPattern(pattern).Scope) is not null);

    private bool IsFree(NameScope part) => !Local.Any(part.Covers) && !Reserved.Any(part.Covers);
}
