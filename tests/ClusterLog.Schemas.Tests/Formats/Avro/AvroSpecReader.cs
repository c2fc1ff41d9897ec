using System.Text.Json.Nodes;
using Avro;
using Avro.Generic;
using Avro.IO;

namespace ClusterLog.Schemas.Tests.Formats.Avro;

/// <summary>
/// Reads one value with another schema, as the specification describes it, on Apache.Avro's types and decoder. That
/// library's own resolving reader lacks the promotions between string and bytes, and compares namespaces.
/// </summary>
internal sealed class AvroSpecReader(BinaryDecoder input)
{
    public static bool CanRead(Schema writer, Schema reader, byte[] payload)
    {
        using var stream = new MemoryStream(payload);
        return new AvroSpecReader(new BinaryDecoder(stream)).Read(writer, reader) && stream.Position == stream.Length;
    }

    private static bool Matches(Schema writer, Schema reader)
    {
        if (writer is NamedSchema && reader is NamedSchema named)
        {
            return writer.Tag == reader.Tag && (writer.Name == reader.Name || Aliases(named).Contains(writer.Fullname));
        }

        return writer.Tag == reader.Tag || $"{writer.Name}>{reader.Name}" is "int>long" or "int>float" or "int>double"
            or "long>float" or "long>double" or "float>double" or "string>bytes" or "bytes>string";
    }

    /// <summary>The library has no public property for a type's aliases, but prints them as full names.</summary>
    private static IEnumerable<string> Aliases(NamedSchema schema) =>
        JsonNode.Parse(schema.ToString())!["aliases"]?.AsArray().GetValues<string>() ?? [];

    private bool Read(Schema writer, Schema reader)
    {
        if (writer is UnionSchema written)
        {
            return Read(written[input.ReadUnionIndex()], reader);
        }

        var candidates = reader is UnionSchema union ? union.Schemas : [reader];
        return (writer, candidates.FirstOrDefault(candidate => Matches(writer, candidate))) switch
        {
            (_, null) => false,
            (RecordSchema from, RecordSchema to) => ReadRecord(from, to),
            (EnumSchema from, EnumSchema to) => to.Contains(from[input.ReadEnum()]) || to.Default is not null,
            (FixedSchema from, FixedSchema to) => from.Size == to.Size && Skip(from),
            (ArraySchema from, ArraySchema to) => ReadBlocks(() => Read(from.ItemSchema, to.ItemSchema)),
            (MapSchema from, MapSchema to) =>
                ReadBlocks(() => input.ReadString() is not null && Read(from.ValueSchema, to.ValueSchema)),
            _ => Skip(writer),
        };
    }

    private bool ReadRecord(RecordSchema writer, RecordSchema reader)
    {
        var unread = reader.Fields.ToList();
        foreach (var field in writer.Fields)
        {
            var target = unread.Find(other => other.Name == field.Name || other.Aliases?.Contains(field.Name) == true);
            unread.Remove(target!);
            if (!(target is null ? Skip(field.Schema) : Read(field.Schema, target.Schema)))
            {
                return false;
            }
        }

        return unread.TrueForAll(field => field.DefaultValue is not null);
    }

    private bool ReadBlocks(Func<bool> readItem)
    {
        for (var count = input.ReadArrayStart(); count > 0; count = input.ReadArrayNext())
        {
            if (!Enumerable.Range(0, (int)count).All(_ => readItem()))
            {
                return false;
            }
        }

        return true;
    }

    private bool Skip(Schema schema)
    {
        new GenericReader<object>(schema, schema).Read(null!, input);
        return true;
    }
}
