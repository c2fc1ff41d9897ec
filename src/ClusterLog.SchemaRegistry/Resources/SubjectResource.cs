using System.Text.Json.Nodes;
using ClusterLog.Protocol.Schemas;
using ClusterLog.SchemaRegistry.Wire;

namespace ClusterLog.SchemaRegistry.Resources;

/// <summary><c>/subjects</c>: listing, searching and deleting subjects.</summary>
internal static class SubjectResource
{
    public static async Task<RegistryReply> ListAsync(RegistryCall call)
    {
        var subjects = await call.Schemas.ListSubjectsAsync(call.SubjectPrefix, call.Deleted, call.Aborted);
        return call.Page(subjects.Select(static subject => (JsonNode)subject));
    }

    public static async Task<RegistryReply> LookupAsync(RegistryCall call)
    {
        var schema = SchemaBody.Parse(call.Body).Schema;
        return SchemaJson.OfVersion(await call.Schemas.LookupAsync(
            call.Subject, schema, call.Flag("normalize"), call.IncludesDeleted, call.Format, call.Aborted));
    }

    public static async Task<RegistryReply> DeleteAsync(RegistryCall call)
    {
        var versions = await call.Schemas.DeleteSubjectAsync(call.Subject, call.Flag("permanent"), call.Aborted);
        return new JsonArray([.. versions.Select(static version => (JsonNode)version)]);
    }

    /// <summary>The newest version whose metadata has all the given properties.</summary>
    public static async Task<RegistryReply> FindByMetadataAsync(RegistryCall call)
    {
        var (keys, values) = (call.Query["key"], call.Query["value"]);
        if (keys.Count != values.Count)
        {
            throw new RegistryException(400, "Each parameter 'key' needs one parameter 'value'.");
        }

        var query = new SchemaQuery { Subject = call.Subject, Deleted = call.Deleted, IncludeDefinitions = true };
        var found = await call.Schemas.EnumerateAsync(query, call.Aborted).LastOrDefaultAsync(Matches, call.Aborted)
            ?? throw new RegistryException(RegistryError.SchemaNotFound, "Schema not found with this metadata.");
        return SchemaJson.OfVersion(call.Format is { } format
            ? await call.Schemas.GetVersionAsync(call.Subject, found.Version, true, format, call.Aborted)
            : found);

        bool Matches(SubjectVersion version)
        {
            var metadata = version.Schema.Metadata is { Length: > 0 } text ? JsonNode.Parse(text) : null;
            var properties = metadata?["properties"] as JsonObject;
            return keys.Zip(values).All(pair => properties?[pair.First!]?.ToString() == pair.Second);
        }
    }
}
