using System.Text.Json.Nodes;
using ClusterLog.Protocol.Schemas;
using ClusterLog.SchemaRegistry.Wire;

namespace ClusterLog.SchemaRegistry.Resources;

/// <summary><c>/schemas</c>: schemas by id and GUID, and the listing of all.</summary>
internal static class SchemaResource
{
    public static async Task<RegistryReply> GetAsync(RegistryCall call) => SchemaJson.OfSchema(await FindAsync(call));

    public static async Task<RegistryReply> GetTextAsync(RegistryCall call) =>
        new() { Text = (await FindAsync(call)).Schema.Text };

    public static async Task<RegistryReply> ListIdsAsync(RegistryCall call) =>
        call.Page([new JsonObject { ["context"] = SubjectName.DefaultContext, ["id"] = (await FindAsync(call)).Id }]);

    public static async Task<RegistryReply> ListSubjectsAsync(RegistryCall call)
    {
        var subjects = (await ListUsesAsync(call)).Select(static use => use.Subject).Distinct();
        return call.Page(subjects.Select(static subject => (JsonNode)subject));
    }

    public static async Task<RegistryReply> ListVersionsAsync(RegistryCall call) =>
        call.Page((await ListUsesAsync(call)).Select(SchemaJson.OfPlace));

    public static Task<RegistryReply> ListAsync(RegistryCall call)
    {
        var query = new SchemaQuery
        {
            SubjectPrefix = call.SubjectPrefix,
            Deleted = call.Deleted,
            LatestOnly = call.Flag("latestOnly"),
            IncludeDefinitions = true,
            Offset = call.Offset,

            // No schema has rules.
            Limit = call.Text("ruleType") is null ? call.Limit : 0,
        };
        var versions = call.Schemas.EnumerateAsync(query, call.Aborted);
        return Task.FromResult(new RegistryReply { Items = versions.Select(SchemaJson.OfVersion) });
    }

    // The parameter "subject" only selects a context, so it is ignored.
    private static async ValueTask<SubjectVersion> FindAsync(RegistryCall call) => call.Guid is { } guid
        ? await call.Schemas.GetByGuidAsync(guid, call.Format, call.Aborted)
        : (call.Format is null ? call.Broker.FindSchema(call.Lease.Caller, call.Id) : null)
            ?? await call.Schemas.GetByIdAsync(call.Id, call.Format, call.Aborted);

    private static Task<IReadOnlyList<SubjectVersion>> ListUsesAsync(RegistryCall call) =>
        call.Schemas.ListAsync(new() { Id = call.Id, Deleted = call.Deleted }, call.Aborted);
}
