using ClusterLog.Broker.State.Schemas;
using ClusterLog.Protocol.Schemas;
using ClusterLog.Schemas;
using ClusterLog.Schemas.Formats.Avro;
using ClusterLog.Schemas.Formats.Json;
using ClusterLog.Schemas.Formats.Protobuf;

namespace ClusterLog.Features.Registry;

/// <summary>
/// Parses a schema with all that it references. CPU-bound: never call it on a shard or socket thread.
/// </summary>
internal static class SchemaParser
{
    /// <param name="dependencies">The schema of each of the definition's references.</param>
    /// <param name="resolvedBytes">The size of all the text that was parsed.</param>
    /// <exception cref="SchemaException">It is invalid or exceeds a limit.</exception>
    public static ParsedSchema Parse(
        SchemaDefinition definition,
        IReadOnlyList<StoredSchema> dependencies,
        out long resolvedBytes,
        bool limitsTokens = false)
    {
        var all = Flatten(definition.References, dependencies);
        resolvedBytes = definition.Text.Length + all.Sum(static one => (long)one.Schema.Packed.TextBytes);
        if (resolvedBytes > SchemaLimits.ResolvedBytesMax)
        {
            throw new SchemaException(
                $"With its references it has {resolvedBytes} bytes; the limit is {SchemaLimits.ResolvedBytesMax}.");
        }

        var references = all.ConvertAll(static one => new ReferencedSchema(one.Name, one.Schema.Unpack().Text));
        if (limitsTokens)
        {
            SchemaTokens.Check(definition.Format, references.Select(static one => one.Text).Append(definition.Text));
        }

        return definition.Format switch
        {
            SchemaFormat.Avro => AvroSchema.Parse(definition.Text, references),
            SchemaFormat.Protobuf => ProtobufSchema.Parse(definition.Text, references),
            SchemaFormat.Json => JsonSchemaDocument.Parse(definition.Text, references),
            _ => throw new SchemaException($"Format {definition.Format} is unknown."),
        };
    }

    /// <summary>
    /// Each name once, after those that it uses. A direct reference decides what its name stands for.
    /// </summary>
    private static List<(string Name, StoredSchema Schema)> Flatten(
        IReadOnlyList<SchemaReference> references, IReadOnlyList<StoredSchema> dependencies)
    {
        var direct = references.Select(static one => one.Name).Zip(dependencies).ToDictionary();
        var (seen, all) = (new HashSet<string>(), new List<(string, StoredSchema)>());
        Visit(references, dependencies);
        return all;

        void Visit(IReadOnlyList<SchemaReference> names, IReadOnlyList<StoredSchema> schemas)
        {
            foreach (var (reference, referenced) in names.Zip(schemas).Where(one => seen.Add(one.First.Name)))
            {
                if (seen.Count > SchemaLimits.ReferencesMax)
                {
                    throw new SchemaException(
                        $"It references more than {SchemaLimits.ReferencesMax} schemas, directly or not.");
                }

                var schema = direct.GetValueOrDefault(reference.Name, referenced);
                Visit(schema.Packed.References, schema.Dependencies);
                all.Add((reference.Name, schema));
            }
        }
    }
}
