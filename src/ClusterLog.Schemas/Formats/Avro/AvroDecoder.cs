using System.Buffers.Binary;
using System.Text;
using System.Text.Json;
using ClusterLog.Protocol.Schemas;

namespace ClusterLog.Schemas.Formats.Avro;

/// <summary>Writes a payload as JSON. <see cref="AvroValidator"/> has accepted it, so no read can fail.</summary>
internal sealed class AvroDecoder(Utf8JsonWriter output)
{
    private readonly long _start = output.BytesCommitted + output.BytesPending;
    private readonly Dictionary<AvroType, ILookup<JsonValueKind, AvroType>> _branchesByShape = [];

    public void Write(AvroType type, ref AvroInput input)
    {
        CheckSize(0);
        switch (type.Kind)
        {
            case AvroKind.Null:
                output.WriteNullValue();
                break;
            case AvroKind.Boolean:
                output.WriteBooleanValue(ReadLong(ref input) != 0);
                break;
            case AvroKind.Int or AvroKind.Long:
                WriteInteger(type, ReadLong(ref input));
                break;
            case AvroKind.Float or AvroKind.Double:
                WriteFloat(ReadBytes(type, ref input));
                break;
            case AvroKind.Bytes or AvroKind.Fixed or AvroKind.String:
                WriteBytes(type, ReadBytes(type, ref input));
                break;
            case AvroKind.Enum:
                output.WriteStringValue(type.Symbols[ReadLong(ref input)]);
                break;
            case AvroKind.Union:
                WriteUnion(type, ref input);
                break;
            case AvroKind.Record:
                output.WriteStartObject();
                foreach (var field in type.Fields)
                {
                    output.WritePropertyName(field.Name);
                    Write(field.Type, ref input);
                }

                output.WriteEndObject();
                break;
            case AvroKind.Array:
                output.WriteStartArray();
                WriteBlocks(type, ref input);
                output.WriteEndArray();
                break;
            case AvroKind.Map:
                output.WriteStartObject();
                WriteBlocks(type, ref input);
                output.WriteEndObject();
                break;
        }
    }

    public void WriteBytes(AvroType type, ReadOnlySpan<byte> bytes)
    {
        CheckSize(bytes.Length);
        if (type.Logical is AvroDecimal number)
        {
            output.WriteRawValue(number.Format(bytes) ?? EscapeAll(bytes), skipInputValidation: true);
        }
        else if (type.Kind == AvroKind.String)
        {
            output.WriteStringValue(bytes);
        }
        else
        {
            var text = type.Logical is AvroUuid ? AvroUuid.Format(bytes) : Encoding.Latin1.GetString(bytes);
            output.WriteStringValue(text);
        }
    }

    /// <summary>Throws if the JSON so far, with some more bytes, exceeds the limit.</summary>
    public void CheckSize(long more)
    {
        if (output.BytesCommitted + output.BytesPending - _start + more > SchemaLimits.DecodedBytesMax)
        {
            throw new SchemaException($"The payload decodes to more than {SchemaLimits.DecodedBytesMax} bytes.");
        }
    }

    /// <summary>A JSON string in which no byte can be mistaken for a digit.</summary>
    private string EscapeAll(ReadOnlySpan<byte> bytes)
    {
        CheckSize(6L * bytes.Length);
        var text = new StringBuilder("\"");
        foreach (var value in bytes)
        {
            text.Append(null, $"\\u{value:X4}");
        }

        return text.Append('"').ToString();
    }

    private void WriteInteger(AvroType type, long value)
    {
        if ((type.Logical as AvroTime)?.Format(value) is { } text)
        {
            output.WriteStringValue(text);
        }
        else
        {
            output.WriteNumberValue(value);
        }
    }

    private void WriteFloat(ReadOnlySpan<byte> bytes)
    {
        if (AvroFloats.Format(bytes) is { } name)
        {
            output.WriteStringValue(name);
        }
        else if (bytes.Length == sizeof(float))
        {
            output.WriteNumberValue(BinaryPrimitives.ReadSingleLittleEndian(bytes));
        }
        else
        {
            output.WriteNumberValue(BinaryPrimitives.ReadDoubleLittleEndian(bytes));
        }
    }

    private void WriteBlocks(AvroType collection, ref AvroInput input)
    {
        while (input.TryReadBlock(out var count, out _) && count > 0)
        {
            for (; count > 0; count--)
            {
                if (collection.Kind == AvroKind.Map)
                {
                    input.TryReadBytes(out var key);
                    CheckSize(key.Length);
                    output.WritePropertyName(key);
                }

                Write(collection.Items!, ref input);
            }
        }
    }

    private void WriteUnion(AvroType union, ref AvroInput input)
    {
        var branch = union.Branches[ReadLong(ref input)];
        if (IsUnambiguous(union, branch, input))
        {
            Write(branch, ref input);
            return;
        }

        output.WriteStartObject();
        output.WritePropertyName(branch.Label);
        Write(branch, ref input);
        output.WriteEndObject();
    }

    /// <summary>Whether <see cref="AvroEncoder"/> would choose this branch for the plain value.</summary>
    private bool IsUnambiguous(AvroType union, AvroType branch, AvroInput ahead)
    {
        if (LooksWrapped(union, branch, ahead))
        {
            return false;
        }

        if (branch.Kind == AvroKind.Null || union.Branches.Length == (union.IndexOf("null") < 0 ? 1 : 2))
        {
            return true;
        }

        if (!_branchesByShape.TryGetValue(union, out var branches))
        {
            _branchesByShape[union] = branches = union.Branches.ToLookup(type => type.Shape);
        }

        return branches[branch.Shape].Count() == 1 && HasUsualShape(branch, ahead);
    }

    /// <summary>Whether the value may be an object whose only key names a branch.</summary>
    private static bool LooksWrapped(AvroType union, AvroType branch, AvroInput ahead)
    {
        if (branch.Kind != AvroKind.Map)
        {
            return branch.Fields is [var only] && union.IndexOf(only.Name) >= 0;
        }

        return ahead.TryReadBlock(out var count, out _)
            && count == 1
            && ahead.TryReadBytes(out var key)
            && union.IndexOf(Encoding.UTF8.GetString(key)) >= 0;
    }

    private static bool HasUsualShape(AvroType type, AvroInput ahead) => type switch
    {
        { Logical: AvroTime time } => time.Format(ReadLong(ref ahead)) is not null,
        { Logical: AvroDecimal number } => number.Format(ReadBytes(type, ref ahead)) is not null,
        { Kind: AvroKind.Float or AvroKind.Double } => AvroFloats.Format(ReadBytes(type, ref ahead)) is null,
        _ => true,
    };

    private static long ReadLong(ref AvroInput input)
    {
        input.TryReadLong(out var value);
        return value;
    }

    private static ReadOnlySpan<byte> ReadBytes(AvroType type, scoped ref AvroInput input)
    {
        var size = type.Kind switch
        {
            AvroKind.Fixed => type.Size,
            AvroKind.Float or AvroKind.Double => AvroFloats.SizeOf(type),
            _ => ReadLong(ref input),
        };
        input.TryRead(size, out var bytes);
        return bytes;
    }
}
