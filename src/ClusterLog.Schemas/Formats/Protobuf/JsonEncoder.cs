using System.Text;
using System.Text.Json;
using ClusterLog.Protocol.Schemas;
using FieldType = Google.Protobuf.Reflection.FieldDescriptorProto.Type;

namespace ClusterLog.Schemas.Formats.Protobuf;

/// <summary>Converts the proto3 JSON mapping to the binary format, with fields in the order of their numbers.</summary>
internal sealed class JsonEncoder(TypeSet types, MessageType root, WireWriter output)
{
    /// <summary>Fields, array indexes and map keys, for error messages.</summary>
    private readonly List<object> _path = [];

    public void Write(JsonElement value)
    {
        try
        {
            WriteMessage(root, value, depth: 1);
        }
        catch (InvalidOperationException)
        {
            // System.Text.Json checks strings and property names only when they are read.
            throw Error("has text that is not valid Unicode");
        }
    }

    private static bool AcceptsNull(Field field) =>
        !field.IsRepeated && (field.Message?.WellKnown == WellKnown.Value || field.Enum?.IsNullValue == true);

    private void WriteMessage(MessageType type, JsonElement value, int depth)
    {
        CheckDepth(depth);
        switch (type.WellKnown)
        {
            case WellKnown.Wrapper:
                WriteField(type[1], value, depth);
                break;
            case WellKnown.Value:
                WriteField(type[KindNumber(value.ValueKind)], value, depth);
                break;
            case WellKnown.Any:
                WriteAny(Expect(value, JsonValueKind.Object, "an object"), depth);
                break;
            case WellKnown.Timestamp or WellKnown.Duration when value.ValueKind != JsonValueKind.Object:
                WriteTime(type.WellKnown, Expect(value, JsonValueKind.String, "a string").GetString()!);
                break;
            case WellKnown.FieldMask when value.ValueKind == JsonValueKind.String:
                foreach (var path in WellKnownTypes.ParseFieldMask(value.GetString()!))
                {
                    output.WriteField(1, Encoding.UTF8.GetBytes(path));
                }

                break;
            default:
                WriteFields(type, Expect(value, JsonValueKind.Object, "an object").EnumerateObject(), depth);
                break;
        }
    }

    /// <summary>The field of google.protobuf.Value for a kind of JSON value.</summary>
    private static int KindNumber(JsonValueKind kind) => kind switch
    {
        JsonValueKind.Number => 2,
        JsonValueKind.String => 3,
        JsonValueKind.True or JsonValueKind.False => 4,
        JsonValueKind.Object => 5,
        JsonValueKind.Array => 6,
        _ => 1,
    };

    private void WriteTime(WellKnown kind, string text)
    {
        var (seconds, nanos) = kind == WellKnown.Timestamp
            ? WellKnownTypes.ParseTimestamp(text) ?? throw Error("must be a time such as \"2026-01-31T12:00:00Z\"")
            : WellKnownTypes.ParseDuration(text) ?? throw Error("must be a duration such as \"1.5s\"");
        if (seconds != 0)
        {
            output.WriteField(1, WireType.Varint, (ulong)seconds);
        }

        if (nanos != 0)
        {
            output.WriteField(2, WireType.Varint, (ulong)nanos);
        }
    }

    private void WriteAny(JsonElement value, int depth)
    {
        if (value.GetPropertyCount() == 0)
        {
            return;
        }

        value.TryGetProperty("@type", out var urlValue);
        var url = Expect(urlValue, JsonValueKind.String, "an object with \"@type\"").GetString()!;
        output.WriteField(1, Encoding.UTF8.GetBytes(url));
        var properties = value.EnumerateObject().Where(property => property.Name != "@type").ToList();
        if (properties is [{ Name: "@value" } raw])
        {
            output.WriteField(2, JsonScalars.ReadBytes(raw.Value) ?? throw Error("must have base64 in \"@value\""));
            return;
        }

        var type = types.FindByUrl(url) ?? throw Error($"has the type {Names.Show(url)}, which is not in the schema");
        var section = output.Begin(2, WireType.LengthDelimited);

        // Some libraries write Empty like the types that have their own JSON form.
        if (type.WellKnown == WellKnown.None && (type.FullName != "google.protobuf.Empty" || properties.Count == 0))
        {
            CheckDepth(depth + 1);
            WriteFields(type, properties, depth + 1);
        }
        else
        {
            var content = properties is [{ Name: "value" } only] ? only.Value : throw Error("must have one \"value\"");
            WriteMessage(type, content, depth + 1);
        }

        output.End(section);
    }

    private void WriteFields(MessageType type, IEnumerable<JsonProperty> properties, int depth)
    {
        var values = new Dictionary<Field, JsonElement>();
        Dictionary<string, Field>? oneofs = null;
        foreach (var property in properties)
        {
            var field = FindField(type, property.Name);
            if (property.Value.ValueKind == JsonValueKind.Null && !AcceptsNull(field))
            {
                continue;
            }

            if (!values.TryAdd(field, property.Value))
            {
                throw Error($"has the field {field.Name} twice");
            }

            if (field.Oneof is { } oneof && !(oneofs ??= []).TryAdd(oneof, field))
            {
                throw Error($"has both {oneofs[oneof].Name} and {field.Name} of the oneof {oneof}");
            }
        }

        if (type.Required.Find(field => !values.ContainsKey(field)) is { } missing)
        {
            _path.Add(missing);
            throw Error("is required, but missing");
        }

        foreach (var (field, value) in values.OrderBy(pair => pair.Key.Number))
        {
            _path.Add(field);
            WriteField(field, value, depth);
            _path.RemoveAt(_path.Count - 1);
        }
    }

    private Field FindField(MessageType type, string name)
    {
        var extension = name is ['[', .., ']'] ? types.Find<Field>(name[1..^1]) : null;
        return (extension?.Extendee == type.FullName ? extension : type.Find(name))
            ?? throw Error($"has the unknown field {Names.Show(name)}");
    }

    private void WriteField(Field field, JsonElement value, int depth)
    {
        if (field.IsMap)
        {
            WriteMap(field, Expect(value, JsonValueKind.Object, "an object"), depth + 1);
        }
        else if (!field.IsRepeated)
        {
            WriteValue(field, value, depth, field.HasImplicitPresence);
        }
        else if (Expect(value, JsonValueKind.Array, "an array").GetArrayLength() > 0)
        {
            WriteArray(field, value, depth);
        }
    }

    private void WriteArray(Field field, JsonElement array, int depth)
    {
        var packed = field.IsPacked ? output.Begin(field.Number, WireType.LengthDelimited) : default;
        foreach (var (index, item) in array.EnumerateArray().Index())
        {
            _path.Add(index);
            if (field.IsPacked)
            {
                output.WriteNumber(field.Wire, ReadNumber(field, item));
            }
            else
            {
                WriteValue(field, item, depth, omitsDefault: false);
            }

            _path.RemoveAt(_path.Count - 1);
        }

        if (field.IsPacked)
        {
            output.End(packed);
        }
    }

    private void WriteMap(Field field, JsonElement map, int depth)
    {
        var key = field.Message![1];
        foreach (var entry in map.EnumerateObject())
        {
            _path.Add(entry.Name);
            CheckDepth(depth);
            var section = output.Begin(field.Number, field.Wire);
            if (key.IsNumeric)
            {
                var bits = JsonScalars.ParseNumber(key, entry.Name) ?? throw Error($"needs a {key.TypeName} as key");
                output.WriteField(1, key.Wire, bits);
            }
            else
            {
                output.WriteField(1, Encoding.UTF8.GetBytes(entry.Name));
            }

            WriteValue(field.Message[2], entry.Value, depth, omitsDefault: false);
            output.End(section);
            _path.RemoveAt(_path.Count - 1);
        }
    }

    private void WriteValue(Field field, JsonElement value, int depth, bool omitsDefault)
    {
        if (field.Message is { } type)
        {
            var section = output.Begin(field.Number, field.Wire);
            WriteMessage(type, value, depth + 1);
            output.End(section);
        }
        else if (field.IsNumeric)
        {
            if (ReadNumber(field, value) is var bits && (bits != 0 || !omitsDefault))
            {
                output.WriteField(field.Number, field.Wire, bits);
            }
        }
        else if (ReadBytes(field, value) is var bytes && (bytes.Length > 0 || !omitsDefault))
        {
            output.WriteField(field.Number, bytes);
        }
    }

    private ulong ReadNumber(Field field, JsonElement value) =>
        JsonScalars.ReadNumber(field, value) ?? throw Error($"must be a valid {field.TypeName}");

    private byte[] ReadBytes(Field field, JsonElement value) => field.Type == FieldType.TypeString
        ? Encoding.UTF8.GetBytes(Expect(value, JsonValueKind.String, "a string").GetString()!)
        : JsonScalars.ReadBytes(value) ?? throw Error("must be a base64 string");

    private JsonElement Expect(JsonElement value, JsonValueKind kind, string description) =>
        value.ValueKind == kind ? value : throw Error($"must be {description}");

    private void CheckDepth(int depth)
    {
        if (depth > SchemaLimits.PayloadDepthMax)
        {
            throw Error(WireReader.TooDeep);
        }
    }

    private SchemaException Error(string problem)
    {
        var path = string.Concat(_path.Select(step => step switch
        {
            Field field => "." + field.Name,
            string key => $"[{Names.Show(key)}]",
            _ => $"[{step}]",
        }));
        var subject = path.Length == 0 ? "The message" : $"The field {path.TrimStart('.')} of";
        return new($"{subject} {root.FullName} {problem}.");
    }
}
