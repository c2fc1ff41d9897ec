using System.Text.Unicode;
using ClusterLog.Protocol.Schemas;
using FieldType = Google.Protobuf.Reflection.FieldDescriptorProto.Type;

namespace ClusterLog.Schemas.Formats.Protobuf;

/// <summary>Checks a message in the binary format. It runs for every record, and allocates only to report.</summary>
internal readonly record struct PayloadValidator(TypeSet Types, bool ChecksRequired = true)
{
    private const int StackRequiredMax = 256;

    /// <summary>Returns null for a valid message, or the reason with the field's path.</summary>
    /// <param name="depth">1 for a message that is not inside another.</param>
    public string? Validate(MessageType type, ReadOnlySpan<byte> data, int depth) => Check(type, data, depth) switch
    {
        null => null,
        { Path: "" } problem => $"The message {type.FullName} {problem.Reason}.",
        var problem => $"The field {problem.Path} of {type.FullName} {problem.Reason}.",
    };

    private static Problem? CheckPacked(Field field, ReadOnlySpan<byte> content)
    {
        var reader = new WireReader(content);
        while (!reader.IsAtEnd)
        {
            if (reader.ReadNumber(field.Wire, out _) is { } error)
            {
                return new(error);
            }
        }

        return null;
    }

    /// <summary>Counts the values of a repeated field in valid data, for the path of a problem.</summary>
    private static int CountValues(int fieldNumber, ReadOnlySpan<byte> data)
    {
        var reader = new WireReader(data);
        var count = 0;
        while (reader.ReadTag(out var number, out var wire) is null)
        {
            reader.ReadValue(number, wire, depth: 0, out _, out _);
            count += number == fieldNumber ? 1 : 0;
        }

        return count;
    }

    private static Problem Locate(Problem problem, Field? field, int number, ReadOnlySpan<byte> before)
    {
        var name = field is { IsRepeated: true, IsNumeric: false }
            ? $"{field.Name}[{CountValues(number, before)}]"
            : field?.Name ?? $"#{number}";
        return problem with { Path = problem.Path.Length == 0 ? name : $"{name}.{problem.Path}" };
    }

    private Problem? Check(MessageType type, ReadOnlySpan<byte> data, int depth)
    {
        if (depth > SchemaLimits.PayloadDepthMax)
        {
            return new(WireReader.TooDeep);
        }

        var required = type.Required.Count;
        var seen = required == 0 ? [] : required <= StackRequiredMax ? stackalloc bool[required] : new bool[required];
        var reader = new WireReader(data);
        while (!reader.IsAtEnd)
        {
            var start = reader.Position;
            if (reader.ReadTag(out var number, out var wire) is { } invalidTag)
            {
                return new(invalidTag);
            }

            var field = Types.FindField(type, number);
            var problem = reader.ReadValue(number, wire, depth, out _, out var content) is { } error
                ? new Problem(error)
                : field is null ? null : CheckValue(field, wire, data[content], depth);
            if (problem is not null)
            {
                return Locate(problem, field, number, data[..start]);
            }

            if (field is { IsRequired: true })
            {
                seen[field.RequiredIndex] = true;
            }
        }

        var missing = ChecksRequired ? seen.IndexOf(false) : -1;
        return missing < 0 ? null : new("is required, but missing", type.Required[missing].Name);
    }

    private Problem? CheckValue(Field field, WireType wire, ReadOnlySpan<byte> content, int depth)
    {
        if (wire != field.Wire)
        {
            return wire == WireType.LengthDelimited && field is { IsRepeated: true, IsNumeric: true }
                ? CheckPacked(field, content)
                : new($"has wire type {(int)wire}, but {field.TypeName} needs wire type {(int)field.Wire}");
        }

        if (field.Message is { } message)
        {
            return Check(message, content, depth + 1);
        }

        return field.Type == FieldType.TypeString && !Utf8.IsValid(content) ? new("is not valid UTF-8") : null;
    }

    private sealed record Problem(string Reason, string Path = "");
}
