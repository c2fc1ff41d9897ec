using System.Text.Json.Nodes;
using ClusterLog.Protocol.Schemas;
using ClusterLog.SchemaRegistry.Wire;

namespace ClusterLog.SchemaRegistry.Resources;

/// <summary><c>/subjects/{subject}/versions</c>, and the compatibility tests against them.</summary>
internal static class VersionResource
{
    public static async Task<RegistryReply> ListAsync(RegistryCall call)
    {
        var marksDeleted = call.Flag("deletedAsNegative");
        var query = new SchemaQuery { Subject = call.Subject, Deleted = call.Deleted };
        var versions = await call.Schemas.ListAsync(query, call.Aborted);
        var numbers = versions.Select(one => one.IsDeleted && marksDeleted ? -one.Version : one.Version);
        return call.Page(numbers.Select(static number => (JsonNode)number));
    }

    public static async Task<RegistryReply> RegisterAsync(RegistryCall call)
    {
        var body = SchemaBody.Parse(call.Body);
        return SchemaJson.OfVersion(await call.Schemas.RegisterAsync(
            call.Subject, body.Schema, call.Flag("normalize"), body.Id, body.Version, body.Guid, call.Aborted));
    }

    public static async Task<RegistryReply> GetAsync(RegistryCall call) => SchemaJson.OfVersion(await FindAsync(call));

    public static async Task<RegistryReply> GetTextAsync(RegistryCall call) =>
        new() { Text = (await FindAsync(call)).Schema.Text };

    public static async Task<RegistryReply> DeleteAsync(RegistryCall call) => JsonValue.Create(
        await call.Schemas.DeleteVersionAsync(call.Subject, call.Version!.Value, call.Flag("permanent"), call.Aborted));

    public static async Task<RegistryReply> ListReferrersAsync(RegistryCall call)
    {
        var referrers = await call.Schemas.ListReferrersAsync(call.Subject, call.Version!.Value, call.Aborted);
        return call.Page(referrers.Select(static one => one.Id).Distinct().Order().Select(static id => (JsonNode)id));
    }

    public static async Task<RegistryReply> CheckAsync(RegistryCall call)
    {
        var problems = await call.Schemas.CheckCompatibilityAsync(
            call.Subject, SchemaBody.Parse(call.Body).Schema, call.Version, null, call.Aborted);
        var json = new JsonObject { ["is_compatible"] = problems.Count == 0 };
        if (call.Flag("verbose"))
        {
            json["messages"] = new JsonArray([.. problems.Select(static problem => (JsonNode)problem)]);
        }

        return json;
    }

    private static Task<SubjectVersion> FindAsync(RegistryCall call) => call.Schemas.GetVersionAsync(
        call.Subject, call.Version!.Value, call.IncludesDeleted, call.Format, call.Aborted);
}
