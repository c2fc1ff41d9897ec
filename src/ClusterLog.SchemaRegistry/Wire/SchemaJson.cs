using System.Text.Json.Nodes;
using ClusterLog.Protocol.Schemas;

namespace ClusterLog.SchemaRegistry.Wire;

/// <summary>Schemas as the REST API returns them.</summary>
internal static class SchemaJson
{
    /// <summary>A schema without its place in a subject.</summary>
    public static JsonObject OfSchema(SubjectVersion found) => AddSchema([], found);

    public static JsonObject OfVersion(SubjectVersion found)
    {
        var json = OfPlace(found);
        json["id"] = found.Id;
        if (found.IsDeleted)
        {
            json["deleted"] = true;
        }

        return AddSchema(json, found);
    }

    public static JsonObject OfPlace(SubjectVersion found) =>
        new() { ["subject"] = found.Subject, ["version"] = found.Version };

    private static JsonObject AddSchema(JsonObject json, SubjectVersion found)
    {
        var schema = found.Schema;
        json["guid"] = found.Guid;
        json["schemaType"] = EnumText.Of(schema.Format);
        if (schema.References.Count > 0)
        {
            json["references"] = new JsonArray([.. schema.References.Select(OfReference)]);
        }

        if (schema.Metadata.Length > 0)
        {
            json["metadata"] = JsonNode.Parse(schema.Metadata);
        }

        json["schema"] = schema.Text;
        return json;
    }

    private static JsonObject OfReference(SchemaReference reference) =>
        new() { ["name"] = reference.Name, ["subject"] = reference.Subject, ["version"] = reference.Version };
}
