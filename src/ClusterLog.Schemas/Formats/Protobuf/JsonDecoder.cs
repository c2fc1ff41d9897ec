using System.Text;
using System.Text.Json;
using ClusterLog.Protocol.Schemas;
using FieldType = Google.Protobuf.Reflection.FieldDescriptorProto.Type;

namespace ClusterLog.Schemas.Formats.Protobuf;

/// <summary>Writes a validated message in the proto3 JSON mapping.</summary>
/// <remarks>A well-known type whose value its JSON form cannot express is written as an ordinary message.</remarks>
internal sealed class JsonDecoder(TypeSet types, Utf8JsonWriter output)
{
    private readonly long _end = output.BytesCommitted + output.BytesPending + SchemaLimits.DecodedBytesMax;

    public void WriteMessage(MessageType type, ReadOnlyMemory<byte> data, int depth)
    {
        var message = new MessageValue(types, type, data);
        if (FormatAsString(type, message) is { } text)
        {
            output.WriteStringValue(text);
        }
        else if (type.WellKnown == WellKnown.Wrapper)
        {
            WriteField(type[1], message, depth);
        }
        else if (type.WellKnown == WellKnown.Value)
        {
            WriteField(message.Fields.FirstOrDefault() ?? type[1], message, depth);
        }
        else
        {
            output.WriteStartObject();
            if (type.WellKnown == WellKnown.Any)
            {
                WriteAny(ToText(message.Get(type[1])), message.Get(type[2]).Bytes, depth);
            }
            else
            {
                WriteFields(message, depth);
            }

            output.WriteEndObject();
        }
    }

    private static string ToText(WireValue value) => Encoding.UTF8.GetString(value.Bytes.Span);

    private static string? FormatAsString(MessageType type, MessageValue message) => type.WellKnown switch
    {
        WellKnown.Timestamp =>
            WellKnownTypes.FormatTimestamp((long)message.Get(type[1]).Bits, (int)message.Get(type[2]).Bits),
        WellKnown.Duration =>
            WellKnownTypes.FormatDuration((long)message.Get(type[1]).Bits, (int)message.Get(type[2]).Bits),
        WellKnown.FieldMask => WellKnownTypes.FormatFieldMask([.. message.GetAll(type[1]).Select(ToText)]),
        _ => null,
    };

    private void WriteFields(MessageValue message, int depth)
    {
        foreach (var field in message.Fields)
        {
            output.WritePropertyName(field.JsonName);
            WriteField(field, message, depth);
        }
    }

    private void WriteAny(string url, ReadOnlyMemory<byte> content, int depth)
    {
        if (url.Length == 0 && content.IsEmpty)
        {
            return;
        }

        CheckSize(url.Length);
        output.WriteString("@type", url);
        var type = types.FindByUrl(url);
        if (type is null || new PayloadValidator(types).Validate(type, content.Span, depth + 1) is not null)
        {
            CheckSize(content.Length);
            output.WriteBase64String("@value", content.Span);
        }
        else if (type.WellKnown == WellKnown.None)
        {
            WriteFields(new MessageValue(types, type, content), depth + 1);
        }
        else
        {
            output.WritePropertyName("value");
            WriteMessage(type, content, depth + 1);
        }
    }

    private void WriteField(Field field, MessageValue message, int depth)
    {
        if (field.IsMap)
        {
            WriteMap(field.Message!, message.GetAll(field), depth + 1);
        }
        else if (field.IsRepeated)
        {
            output.WriteStartArray();
            foreach (var value in message.GetAll(field))
            {
                WriteValue(field, value, depth);
            }

            output.WriteEndArray();
        }
        else
        {
            WriteValue(field, message.Get(field), depth);
        }
    }

    private void WriteMap(MessageType entryType, IEnumerable<WireValue> entries, int depth)
    {
        var (keyField, valueField) = (entryType[1], entryType[2]);
        var map = new OrderedDictionary<string, WireValue>();
        foreach (var encoded in entries)
        {
            var entry = new MessageValue(types, entryType, encoded.Bytes);
            var key = entry.Get(keyField);
            map[keyField.IsNumeric ? Scalars.Format(keyField.Type, key.Bits) : ToText(key)] = entry.Get(valueField);
        }

        output.WriteStartObject();
        foreach (var (key, value) in map)
        {
            CheckSize(key.Length);
            output.WritePropertyName(key);
            WriteValue(valueField, value, depth);
        }

        output.WriteEndObject();
    }

    private void WriteValue(Field field, WireValue value, int depth)
    {
        if (field.Message is { } type)
        {
            WriteMessage(type, value.Bytes, depth + 1);
        }
        else if (field.IsNumeric)
        {
            WriteNumber(field, value.Bits);
        }
        else
        {
            CheckSize(value.Bytes.Length);
            if (field.Type == FieldType.TypeString)
            {
                output.WriteStringValue(value.Bytes.Span);
            }
            else
            {
                output.WriteBase64StringValue(value.Bytes.Span);
            }
        }

        CheckSize(0);
    }

    private void WriteNumber(Field field, ulong bits)
    {
        var type = field.Type;
        if (field.Enum is { IsNullValue: true })
        {
            output.WriteNullValue();
        }
        else if (field.Enum?.FindName((int)bits) is { } name)
        {
            output.WriteStringValue(name);
        }
        else if (Scalars.IsLong(type) || (Scalars.IsFloat(type) && !double.IsFinite(Scalars.ToFloat(type, bits))))
        {
            output.WriteStringValue(Scalars.Format(type, bits));
        }
        else if (type == FieldType.TypeBool)
        {
            output.WriteBooleanValue(bits != 0);
        }
        else if (type == FieldType.TypeFloat)
        {
            output.WriteNumberValue((float)Scalars.ToFloat(type, bits));
        }
        else
        {
            // A double holds every 32-bit integer exactly.
            var isDouble = type == FieldType.TypeDouble;
            output.WriteNumberValue(isDouble ? Scalars.ToFloat(type, bits) : (double)Scalars.ToInteger(type, bits));
        }
    }

    private void CheckSize(int upcoming)
    {
        if (output.BytesCommitted + output.BytesPending + upcoming > _end)
        {
            throw new SchemaException($"The payload's JSON is larger than {SchemaLimits.DecodedBytesMax} bytes.");
        }
    }
}
