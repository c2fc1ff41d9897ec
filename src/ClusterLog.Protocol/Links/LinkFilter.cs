using ClusterLog.Protocol.Patterns;

namespace ClusterLog.Protocol.Links;

/// <summary>The topics or the groups that a link copies. Immutable.</summary>
internal sealed class LinkFilter(IEnumerable<string> included, IEnumerable<string> excluded)
{
    private readonly GlobPattern[] _included = [.. included.Select(static text => new GlobPattern(text))];
    private readonly GlobPattern[] _excluded = [.. excluded.Select(static text => new GlobPattern(text))];

    public static LinkFilter TopicsOf(LinkDefinition link) => new(link.Topics, link.ExcludedTopics);

    public static LinkFilter GroupsOf(LinkDefinition link) => new(link.Groups, link.ExcludedGroups);

    public bool Matches(string name) =>
        Array.Exists(_included, one => one.Matches(name)) && !Array.Exists(_excluded, one => one.Matches(name));
}
