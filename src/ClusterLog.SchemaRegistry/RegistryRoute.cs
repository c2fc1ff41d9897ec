using ClusterLog.SchemaRegistry.Wire;

namespace ClusterLog.SchemaRegistry;

/// <summary>One operation of the REST API.</summary>
/// <param name="Method">The HTTP method.</param>
/// <param name="Template">The path. A segment in braces is a parameter.</param>
/// <param name="HandleAsync">Runs for a caller who is logged in.</param>
internal sealed record RegistryRoute(
    string Method, string Template, Func<RegistryCall, Task<RegistryReply>> HandleAsync)
{
    private readonly string[] _segments = Template.Split('/', StringSplitOptions.RemoveEmptyEntries);

    public string Name => $"{Method} {Template}";

    public bool HasBody => Method is "POST" or "PUT";

    public bool Matches(string[] path)
    {
        var matches = path.Length == _segments.Length;
        for (var index = 0; matches && index < path.Length; index++)
        {
            matches = _segments[index] is ['{', ..] || _segments[index] == path[index];
        }

        return matches;
    }

    /// <summary>The value of a parameter, such as <c>{id}</c>, in a path that matches; null if there is none.</summary>
    public string? Find(string[] path, string parameter) =>
        Array.IndexOf(_segments, parameter) is >= 0 and var index ? path[index] : null;
}
