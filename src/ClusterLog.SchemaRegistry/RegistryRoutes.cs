using System.Text.Json.Nodes;
using ClusterLog.SchemaRegistry.Resources;
using ClusterLog.SchemaRegistry.Wire;

namespace ClusterLog.SchemaRegistry;

/// <summary>
/// The operations of the REST API. Routing uses the raw request target, because ASP.NET Core's decoded path cannot tell
/// a subject's <c>%2F</c> from its <c>%252F</c>.
/// </summary>
internal static class RegistryRoutes
{
    public static RegistryRoute[] All { get; } =
    [
        new("GET", "/schemas/ids/{id}", SchemaResource.GetAsync),
        new("GET", "/schemas/ids/{id}/schema", SchemaResource.GetTextAsync),
        new("GET", "/schemas/ids/{id}/subjects", SchemaResource.ListSubjectsAsync),
        new("GET", "/schemas/ids/{id}/versions", SchemaResource.ListVersionsAsync),
        new("GET", "/schemas/guids/{guid}", SchemaResource.GetAsync),
        new("GET", "/schemas/guids/{guid}/ids", SchemaResource.ListIdsAsync),
        new("GET", "/schemas", SchemaResource.ListAsync),
        Local("GET", "/schemas/types", static _ => new JsonArray("JSON", "PROTOBUF", "AVRO")),

        new("GET", "/subjects", SubjectResource.ListAsync),
        new("POST", "/subjects/{subject}", SubjectResource.LookupAsync),
        new("DELETE", "/subjects/{subject}", SubjectResource.DeleteAsync),
        new("GET", "/subjects/{subject}/metadata", SubjectResource.FindByMetadataAsync),

        new("GET", "/subjects/{subject}/versions", VersionResource.ListAsync),
        new("POST", "/subjects/{subject}/versions", VersionResource.RegisterAsync),
        new("GET", "/subjects/{subject}/versions/{version}", VersionResource.GetAsync),
        new("DELETE", "/subjects/{subject}/versions/{version}", VersionResource.DeleteAsync),
        new("GET", "/subjects/{subject}/versions/{version}/schema", VersionResource.GetTextAsync),
        new("GET", "/subjects/{subject}/versions/{version}/referencedby", VersionResource.ListReferrersAsync),
        new("POST", "/compatibility/subjects/{subject}/versions", VersionResource.CheckAsync),
        new("POST", "/compatibility/subjects/{subject}/versions/{version}", VersionResource.CheckAsync),

        .. Settings("/config", ConfigResource.GetAsync, ConfigResource.PutAsync, ConfigResource.DeleteAsync),
        .. Settings("/mode", ModeResource.GetAsync, ModeResource.PutAsync, ModeResource.DeleteAsync),

        Local("GET", "/", static _ => new JsonObject()),
        Local("POST", "/", static _ => new JsonObject()),
        Local("GET", "/contexts", static call => call.Page([SubjectName.DefaultContext])),
        Local("GET", "/v1/metadata/id", ServerResource.GetId),
        Local("GET", "/v1/metadata/version", static _ => ServerResource.GetVersion()),
    ];

    /// <summary>The decoded segments of a request target.</summary>
    public static string[] Split(string target)
    {
        var query = target.IndexOf('?', StringComparison.Ordinal);
        var path = query < 0 ? target : target.AsSpan(0, query);
        if (path is not ['/', ..] && path.IndexOf("://", StringComparison.Ordinal) is >= 0 and var scheme)
        {
            // A request through a proxy can have the absolute form.
            path = path[(scheme + "://".Length)..];
            path = path.IndexOf('/') is >= 0 and var start ? path[start..] : [];
        }

        // A base URL that ends with a slash makes some clients send two.
        path = path.TrimStart('/');
        path = path is [.. var before, '/'] ? before : path;
        return path.IsEmpty ? [] : Array.ConvertAll(path.ToString().Split('/'), Uri.UnescapeDataString);
    }

    /// <summary>Serializers first ask for <c>/associations/...</c>, and continue only after a 404.</summary>
    public static RegistryRoute Find(string method, string[] path)
    {
        foreach (var route in All)
        {
            if (route.Method == (method == "HEAD" ? "GET" : method) && route.Matches(path))
            {
                return route;
            }
        }

        var allowed = string.Join(", ", All.Where(route => route.Matches(path)).Select(static route => route.Method));
        throw allowed.Length > 0
            ? new RegistryException(405, $"This path allows only {allowed}.") { Allow = allowed }
            : new RegistryException(404, $"The schema registry has no resource /{string.Join('/', path)}.");
    }

    private static RegistryRoute Local(string method, string template, Func<RegistryCall, RegistryReply> handle) =>
        new(method, template, call => Task.FromResult(handle(call)));

    private static IEnumerable<RegistryRoute> Settings(
        string path,
        Func<RegistryCall, Task<RegistryReply>> get,
        Func<RegistryCall, Task<RegistryReply>> put,
        Func<RegistryCall, Task<RegistryReply>> delete) =>
        new[] { path, path + "/{subject}" }.SelectMany<string, RegistryRoute>(template =>
            [new("GET", template, get), new("PUT", template, put), new("DELETE", template, delete)]);
}
