using ClusterLog.Protocol.Catalog;
using ClusterLog.Protocol.Naming;
using ClusterLog.Protocol.Patterns;
using ClusterLog.Protocol.Routing;

namespace ClusterLog.Protocol.Links;

/// <summary>The topics or the groups that a link copies. Immutable.</summary>
internal sealed class LinkFilter(IEnumerable<string> included, IEnumerable<string> excluded)
{
    private readonly Selection _included = new(included.ToLookup(IsPattern));
    private readonly Selection _excluded = new(excluded.ToLookup(IsPattern));

    public static LinkFilter TopicsOf(LinkDefinition link) => new(link.Topics, link.ExcludedTopics);

    public static LinkFilter GroupsOf(LinkDefinition link) => new(link.Groups, link.ExcludedGroups);

    public static bool IsPattern(string text) => text.Contains('*', StringComparison.Ordinal);

    public bool Matches(string name) => _included.Has(name) && !_excluded.Has(name);

    /// <summary>Also true for the delayed messages that a source may have selected with their queues.</summary>
    public bool Accepts(string name) => (RouteTopics.IsDelayed(name) || _included.Has(name)) && !_excluded.Has(name);

    // A link may list thousands of plain names, so those are not compared one by one.
    private sealed class Selection(ILookup<bool, string> byIsPattern)
    {
        private readonly HashSet<string> _names = [.. byIsPattern[false]];
        private readonly GlobPattern[] _patterns = [.. byIsPattern[true].Select(static text => new GlobPattern(text))];

        // A hidden topic goes with its queue, exchange or SNS topic, and a retired topic with its former name.
        public bool Has(string name)
        {
            var owner = DeadLetterRoute.QueueOf(name) ?? RetiredTopics.FormerNameOf(name) ?? RouteTopics.SourceOf(name);
            return Lists(name) || (owner is not null && Lists(owner));
        }

        private bool Lists(string name) => _names.Contains(name) || Array.Exists(_patterns, one => one.Matches(name));
    }
}
