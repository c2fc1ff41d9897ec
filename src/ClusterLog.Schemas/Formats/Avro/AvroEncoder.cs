using System.Runtime.InteropServices;
using System.Text;
using System.Text.Json;
using ClusterLog.Protocol.Schemas;

namespace ClusterLog.Schemas.Formats.Avro;

/// <summary>Encodes JSON values and defaults.</summary>
/// <remarks>Trying branches and filling nested defaults can take exponential time, so steps are counted.</remarks>
internal sealed class AvroEncoder
{
    private const int StepsBase = 1_000_000;
    private const int StepsPerByte = 4;
    private const int BytesPerStep = 16;

    private readonly AvroOutput _output = new();
    private long _stepsLeft;

    private AvroEncoder(long steps) => _stepsLeft = steps;

    /// <summary>An encoder for <see cref="CheckDefault"/>. All defaults of a schema share its limit.</summary>
    public static AvroEncoder ForDefaults() => new(StepsBase);

    public static ReadOnlySpan<byte> Encode(AvroType type, JsonElement value)
    {
        try
        {
            var encoder = new AvroEncoder(StepsBase + ((long)StepsPerByte * JsonMarshal.GetRawUtf8Value(value).Length));
            return encoder.Write(type, value, AvroJsonForm.Value, 0) is { } problem
                ? throw new SchemaException(problem.ToString())
                : encoder._output.Written;
        }
        catch (InvalidOperationException error)
        {
            throw new SchemaException("The JSON value is missing, or has a string that is not valid Unicode.", error);
        }
    }

    /// <summary>Returns whether a reader can use the field's default.</summary>
    public bool CheckDefault(AvroField field)
    {
        _output.Truncate(0);
        return Write(field.Type, field.Default!.Value, AvroJsonForm.Default, 0) is null;
    }

    private AvroProblem? Write(AvroType type, JsonElement value, AvroJsonForm form, int depth)
    {
        Spend(1);
        switch (type.Kind, value.ValueKind)
        {
            case (AvroKind.Union, _):
                return WriteUnion(type, value, form, depth);
            case (AvroKind.Record or AvroKind.Map or AvroKind.Array, _) when depth == SchemaLimits.PayloadDepthMax:
                return AvroProblem.TooDeep();
            case (AvroKind.Record, JsonValueKind.Object):
                return WriteRecord(type, value, form, depth + 1);
            case (AvroKind.Map, JsonValueKind.Object):
                return WriteMap(type.Items!, value, form, depth + 1);
            case (AvroKind.Array, JsonValueKind.Array):
                return WriteArray(type.Items!, value, form, depth + 1);
            case (_, JsonValueKind.String or JsonValueKind.Number):
                Spend(JsonMarshal.GetRawUtf8Value(value).Length / BytesPerStep);
                break;
        }

        return AvroScalars.TryWrite(type, value, form, _output) ? null : Mismatch(type, value);
    }

    private AvroProblem? WriteRecord(AvroType record, JsonElement value, AvroJsonForm form, int depth)
    {
        Spend(record.Fields.Length);
        var given = new JsonElement?[record.Fields.Length];
        foreach (var property in value.EnumerateObject())
        {
            var name = ReadName(property);
            var index = record.IndexOf(name);
            if (form == AvroJsonForm.Value && (index < 0 || given[index] is not null))
            {
                var reason = index < 0 ? $"{record} has no such field" : "it is given twice";
                return Fail(reason).InField(AvroProblem.Printable(name, 120));
            }

            if (index >= 0)
            {
                given[index] = property.Value;
            }
        }

        foreach (var (index, field) in record.Fields.Index())
        {
            var problem = given[index] is { } member ? Write(field.Type, member, form, depth)
                : field.Default is { } fallback ? Write(field.Type, fallback, AvroJsonForm.Default, depth)
                : Fail("it is missing and has no default");
            if (problem is not null)
            {
                return problem.InField(field.Name);
            }
        }

        return null;
    }

    private AvroProblem? WriteMap(AvroType values, JsonElement map, AvroJsonForm form, int depth)
    {
        StartBlock(map.GetPropertyCount());
        foreach (var entry in map.EnumerateObject())
        {
            var key = ReadName(entry);
            _output.WriteWithLength(Encoding.UTF8.GetBytes(key));
            if (Write(values, entry.Value, form, depth) is { } problem)
            {
                return problem.InEntry(key);
            }
        }

        _output.WriteLong(0);
        return null;
    }

    private AvroProblem? WriteArray(AvroType items, JsonElement array, AvroJsonForm form, int depth)
    {
        StartBlock(array.GetArrayLength());
        foreach (var (index, item) in array.EnumerateArray().Index())
        {
            if (Write(items, item, form, depth) is { } problem)
            {
                return problem.InItem(index);
            }
        }

        _output.WriteLong(0);
        return null;
    }

    private void StartBlock(int count)
    {
        if (count > 0)
        {
            _output.WriteLong(count);
        }
    }

    private AvroProblem? WriteUnion(AvroType union, JsonElement value, AvroJsonForm form, int depth)
    {
        var start = _output.Written.Length;
        AvroProblem? first = null;
        foreach (var (index, content, isLikely) in Candidates(union, value, form))
        {
            _output.WriteLong(index);
            if (Write(union.Branches[index], content, form, depth) is not { } problem)
            {
                return null;
            }

            _output.Truncate(start);
            first ??= isLikely ? problem : null;
        }

        return first ?? Mismatch(union, value);
    }

    /// <summary>The branches to try: the one that a wrapper names, those of the value's shape, then others.</summary>
    private IEnumerable<(int Index, JsonElement Value, bool IsLikely)> Candidates(
        AvroType union, JsonElement value, AvroJsonForm form)
    {
        var shape = value.ValueKind == JsonValueKind.False ? JsonValueKind.True : value.ValueKind;
        if (form == AvroJsonForm.Value && shape == JsonValueKind.Object && value.GetPropertyCount() == 1)
        {
            var wrapper = value.EnumerateObject().First();
            if (union.IndexOf(ReadName(wrapper)) is >= 0 and var named)
            {
                yield return (named, wrapper.Value, true);
            }
        }

        Spend(union.Branches.Length / BytesPerStep);
        var branches = union.Branches.Index().Where(branch => branch.Item.Shape == shape
            || (shape is JsonValueKind.String or JsonValueKind.Number && branch.Item.Kind != AvroKind.Null));
        if (form == AvroJsonForm.Value)
        {
            // A float accepts any number by rounding it, so the exact types go first.
            branches = branches.OrderBy(branch =>
                (branch.Item.Shape != shape, branch.Item.Kind == AvroKind.Float, branch.Item.Kind == AvroKind.Double));
        }

        foreach (var (index, branch) in branches)
        {
            yield return (index, value, branch.Shape == shape);
        }
    }

    private string ReadName(JsonProperty property)
    {
        var name = property.Name;
        Spend(1 + (name.Length / BytesPerStep));
        return name;
    }

    private AvroProblem Mismatch(AvroType type, JsonElement value)
    {
        const int BytesShown = 200;
        var json = JsonMarshal.GetRawUtf8Value(value);
        var found = AvroProblem.Printable(Encoding.UTF8.GetString(json[..Math.Min(json.Length, BytesShown)]), 60);
        return Fail($"expected {type}{AvroScalars.Hint(type)}, but found {found}");
    }

    private AvroProblem Fail(string reason)
    {
        Spend(reason.Length / BytesPerStep);
        return new AvroProblem(reason);
    }

    private void Spend(long steps)
    {
        _stepsLeft -= steps;
        if (_stepsLeft < 0)
        {
            throw new SchemaException(
                "Matching the value or default takes too many steps. Name the branches of unions, or nest less.");
        }
    }
}
