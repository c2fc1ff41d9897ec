using System.Buffers;

namespace ClusterLog.Schemas.Formats.Protobuf;

/// <summary>
/// The known fields of a validated message, as a parser sees them: the last value of a singular field or oneof wins,
/// and the parts of a singular message are merged.
/// </summary>
internal sealed class MessageValue
{
    private readonly Dictionary<Field, List<WireValue>> _values = [];

    public MessageValue(TypeSet types, MessageType type, ReadOnlyMemory<byte> data)
    {
        Dictionary<string, Field>? oneofs = null;
        var reader = new WireReader(data.Span);
        while (reader.ReadTag(out var number, out var wire) is null)
        {
            reader.ReadValue(number, wire, depth: 0, out var bits, out var content);
            var value = new WireValue(bits, data[content]);
            if (types.FindField(type, number) is not { } field || (wire != field.Wire && value.Bytes.IsEmpty))
            {
                continue;
            }

            if (field.Oneof is { } oneof)
            {
                oneofs ??= [];
                if (oneofs.TryGetValue(oneof, out var previous) && previous != field)
                {
                    _values.Remove(previous);
                }

                oneofs[oneof] = field;
            }

            Add(field, value);
        }
    }

    /// <summary>The fields that are set, in the order of their numbers.</summary>
    public IEnumerable<Field> Fields => _values.Keys.OrderBy(one => one.Number);

    /// <summary>The value of a singular field, or zero and empty if it is not set.</summary>
    public WireValue Get(Field field)
    {
        if (!_values.TryGetValue(field, out var values) || values.Count == 1)
        {
            return values?[0] ?? default;
        }

        var merged = new ArrayBufferWriter<byte>();
        values.ForEach(part => merged.Write(part.Bytes.Span));
        return new(0, merged.WrittenMemory);
    }

    /// <summary>The values of a repeated field, or the one of a singular field.</summary>
    public IEnumerable<WireValue> GetAll(Field field)
    {
        if (!field.IsRepeated)
        {
            return [Get(field)];
        }

        var values = _values.GetValueOrDefault(field) ?? [];
        return field.IsNumeric ? Unpack(field.Wire, values) : values;
    }

    private static IEnumerable<WireValue> Unpack(WireType wire, List<WireValue> values)
    {
        foreach (var value in values)
        {
            if (value.Bytes.IsEmpty)
            {
                yield return value;
            }

            for (var rest = value.Bytes; !rest.IsEmpty;)
            {
                var reader = new WireReader(rest.Span);
                reader.ReadNumber(wire, out var bits);
                rest = rest[reader.Position..];
                yield return new(bits, default);
            }
        }
    }

    private void Add(Field field, WireValue value)
    {
        if (field.HasImplicitPresence && value.IsDefault)
        {
            _values.Remove(field);
        }
        else if ((field.IsRepeated || field.Message is not null) && _values.TryGetValue(field, out var values))
        {
            values.Add(value);
        }
        else
        {
            _values[field] = [value];
        }
    }
}
