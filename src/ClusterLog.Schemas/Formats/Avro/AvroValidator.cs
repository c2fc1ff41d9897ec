using System.Text;
using System.Text.Unicode;
using ClusterLog.Protocol.Schemas;

namespace ClusterLog.Schemas.Formats.Avro;

/// <summary>Checks a payload in time linear in its size. It allocates nothing for a valid one.</summary>
internal ref struct AvroValidator
{
    // Nulls and empty records take no bytes, so a short payload could otherwise hold any number of values.
    private const int ValuesBase = 1_000;
    private const int ValuesPerByte = 16;

    private AvroInput _input;
    private long _valuesLeft;

    public static AvroProblem? Validate(AvroType type, ReadOnlySpan<byte> payload)
    {
        var validator = new AvroValidator
        {
            _input = new AvroInput(payload),
            _valuesLeft = ValuesBase + ((long)ValuesPerByte * payload.Length),
        };
        var problem = validator.Check(type, 0);
        var extra = validator._input.Remaining;
        return problem ?? (extra == 0 ? null : new AvroProblem($"{extra} extra byte(s) follow the value"));
    }

    private AvroProblem? Check(AvroType type, int depth)
    {
        if (--_valuesLeft < 0)
        {
            return TooManyValues();
        }

        switch (type.Kind)
        {
            case AvroKind.Null:
                return null;
            case AvroKind.Boolean:
                return _input.TryRead(1, out var flag) && flag[0] <= 1 ? null : Malformed(type);
            case AvroKind.Int:
                return _input.TryReadInt(out _) ? null : Malformed(type);
            case AvroKind.Long:
                return _input.TryReadLong(out _) ? null : Malformed(type);
            case AvroKind.Float:
                return _input.TryRead(sizeof(float), out _) ? null : Malformed(type);
            case AvroKind.Double:
                return _input.TryRead(sizeof(double), out _) ? null : Malformed(type);
            case AvroKind.Fixed:
                return _input.TryRead(type.Size, out _) ? null : Malformed(type);
            case AvroKind.Bytes:
                return _input.TryReadBytes(out _) ? null : Malformed(type);
            case AvroKind.String:
                return !_input.TryReadBytes(out var text) ? Malformed(type)
                    : Utf8.IsValid(text) ? null
                    : new AvroProblem("the string is not valid UTF-8");
            case AvroKind.Enum:
                return ReadIndex(type, type.Symbols.Length, out _);
            case AvroKind.Union:
                return ReadIndex(type, type.Branches.Length, out var index) ?? Check(type.Branches[index], depth);
            default:
                return depth == SchemaLimits.PayloadDepthMax ? AvroProblem.TooDeep()
                    : type.Kind == AvroKind.Record ? CheckFields(type, depth + 1)
                    : CheckBlocks(type, depth + 1);
        }
    }

    private AvroProblem? ReadIndex(AvroType type, int count, out int index) =>
        !_input.TryReadInt(out index) ? Malformed(type)
        : (uint)index < (uint)count ? null
        : OutOfRange(type, index);

    private AvroProblem? CheckFields(AvroType record, int depth)
    {
        foreach (var field in record.Fields)
        {
            if (Check(field.Type, depth) is { } problem)
            {
                return problem.InField(field.Name);
            }
        }

        return null;
    }

    private AvroProblem? CheckBlocks(AvroType collection, int depth)
    {
        long index = 0;
        while (_input.TryReadBlock(out var count, out var size))
        {
            if (count == 0)
            {
                return null;
            }

            var before = _input.Remaining;
            for (; count > 0; count--, index++)
            {
                var problem = collection.Kind == AvroKind.Map
                    ? CheckEntry(collection.Items!, depth)
                    : Check(collection.Items!, depth)?.InItem(index);
                if (problem is not null)
                {
                    return problem;
                }
            }

            if (size >= 0 && size != before - _input.Remaining)
            {
                return new AvroProblem($"a block states {size} bytes but has {before - _input.Remaining}");
            }
        }

        return Malformed(collection);
    }

    private AvroProblem? CheckEntry(AvroType values, int depth) =>
        _input.TryReadBytes(out var key) && Utf8.IsValid(key)
            ? Check(values, depth)?.InEntry(Encoding.UTF8.GetString(key))
            : new AvroProblem("a map key is cut off or is not valid UTF-8");

    // Messages are built apart from Check, to keep its stack frame small.
    private static AvroProblem Malformed(AvroType type) => new($"expected {type}, but the data is cut off or invalid");

    private static AvroProblem OutOfRange(AvroType type, int index) => new($"{type} has no index {index}");

    private static AvroProblem TooManyValues() =>
        new($"the payload has more than {ValuesBase} values plus {ValuesPerByte} for each of its bytes");
}
