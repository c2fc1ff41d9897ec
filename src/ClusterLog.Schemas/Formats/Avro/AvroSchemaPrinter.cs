using System.Globalization;
using System.Text;
using System.Text.Json;

namespace ClusterLog.Schemas.Formats.Avro;

/// <summary>Prints a type graph in the form that Java prints: fixed attribute order, shortest names.</summary>
/// <remarks>It does not use Utf8JsonWriter, which escapes characters such as emoji that users wrote plainly.</remarks>
internal sealed class AvroSchemaPrinter
{
    /// <summary>The deepest nesting of types. Only inlined references can reach it.</summary>
    private const int DepthMax = 512;

    private readonly StringBuilder _text = new();
    private readonly HashSet<AvroName> _defined;
    private readonly bool _sorted;
    private readonly bool _alone;

    private AvroSchemaPrinter(IEnumerable<AvroName> defined, bool sorted, bool alone)
    {
        _defined = [.. defined];
        _sorted = sorted;
        _alone = alone;
    }

    /// <param name="referenced">The types to print by name only.</param>
    /// <param name="sorted">Whether to sort aliases, custom properties, and the keys in them and in defaults.</param>
    public static string Print(AvroType root, IEnumerable<AvroName> referenced, bool sorted) =>
        new AvroSchemaPrinter(referenced, sorted, alone: false).Print(root);

    /// <summary>Prints one definition for comparison, with names in place of the named types in it.</summary>
    public static string PrintAlone(AvroType type) => new AvroSchemaPrinter([], sorted: true, alone: true).Print(type);

    private string Print(AvroType root)
    {
        WriteType(root, "", 0);
        return _text.ToString();
    }

    private void WriteType(AvroType type, string space, int depth)
    {
        if (depth > DepthMax)
        {
            throw new SchemaException($"With its references inlined, the schema nests more than {DepthMax} types.");
        }

        if (type.Kind == AvroKind.Union)
        {
            WriteArray(type.Branches, branch => WriteType(branch, space, depth + 1));
        }
        else if (type.Name is { } name && ((_alone && depth > 0) || !_defined.Add(name)))
        {
            WriteString(Reference(name, space));
        }
        else if (type.Kind <= AvroKind.String && type.Properties.Length == 0)
        {
            WriteString(type.Keyword);
        }
        else
        {
            WriteDefinition(type, space, depth);
        }
    }

    private string Reference(AvroName name, string space)
    {
        if (name.Namespace == space)
        {
            return AvroSchemaReader.IsPrimitive(name.Simple) ? name.ToString() : name.Simple;
        }

        // A leading dot selects the null namespace when the enclosing one has a type of the same name.
        var isHidden = name.Namespace.Length == 0 && (_alone || _defined.Contains(name with { Namespace = space }));
        return isHidden ? $".{name.Simple}" : name.ToString();
    }

    private void WriteDefinition(AvroType type, string space, int depth)
    {
        _text.Append("{\"type\":");
        WriteString(type.Keyword);
        if (type.Name is { } name)
        {
            WriteAttribute("name", name.Simple);
            WriteAttribute("namespace", name.Namespace == space ? null : name.Namespace);
            WriteAttribute("doc", type.Doc);
            space = name.Namespace;
        }

        switch (type.Kind)
        {
            case AvroKind.Record:
                WriteKey("fields");
                WriteArray(type.Fields, field => WriteField(field, space, depth));
                break;
            case AvroKind.Enum:
                WriteKey("symbols");
                WriteArray(type.Symbols, WriteString);
                WriteAttribute("default", type.DefaultSymbol);
                break;
            case AvroKind.Fixed:
                WriteKey("size");
                _text.Append(type.Size);
                break;
            case AvroKind.Array or AvroKind.Map:
                WriteKey(type.Kind == AvroKind.Map ? "values" : "items");
                WriteType(type.Items!, space, depth + 1);
                break;
        }

        WriteProperties(type.Properties);
        WriteAliases([.. type.Aliases.Select(alias =>
            alias.Namespace == space ? alias.Simple : $"{alias.Namespace}.{alias.Simple}")]);
        _text.Append('}');
    }

    private void WriteField(AvroField field, string space, int depth)
    {
        _text.Append("{\"name\":");
        WriteString(field.Name);
        WriteKey("type");
        WriteType(field.Type, space, depth + 1);
        WriteAttribute("doc", field.Doc);
        if (field.Default is { } value)
        {
            WriteKey("default");
            WriteValue(value);
        }

        WriteAttribute("order", field.Order);
        WriteAliases(field.Aliases);
        WriteProperties(field.Properties);
        _text.Append('}');
    }

    private void WriteAliases(string[] aliases)
    {
        if (aliases.Length > 0)
        {
            WriteKey("aliases");
            WriteArray(Arrange(aliases, alias => alias), WriteString);
        }
    }

    private void WriteProperties(KeyValuePair<string, JsonElement>[] properties)
    {
        foreach (var (key, value) in Arrange(properties, property => property.Key))
        {
            WriteKey(key);
            WriteValue(value);
        }
    }

    private void WriteValue(JsonElement value)
    {
        switch (value.ValueKind)
        {
            case JsonValueKind.Object:
                _text.Append('{');
                foreach (var property in Arrange(value.EnumerateObject(), property => property.Name))
                {
                    WriteKey(property.Name);
                    WriteValue(property.Value);
                }

                _text.Append('}');
                break;
            case JsonValueKind.Array:
                WriteArray(value.EnumerateArray(), WriteValue);
                break;
            case JsonValueKind.String:
                WriteString(value.GetString()!);
                break;
            default:
                _text.Append(value.GetRawText());
                break;
        }
    }

    private IEnumerable<T> Arrange<T>(IEnumerable<T> items, Func<T, string> key) =>
        _sorted ? items.OrderBy(key, StringComparer.Ordinal) : items;

    private void WriteArray<T>(IEnumerable<T> items, Action<T> write)
    {
        _text.Append('[');
        foreach (var (index, item) in items.Index())
        {
            _text.Append(index == 0 ? "" : ",");
            write(item);
        }

        _text.Append(']');
    }

    private void WriteAttribute(string key, string? value)
    {
        if (value is not null)
        {
            WriteKey(key);
            WriteString(value);
        }
    }

    private void WriteKey(string key)
    {
        _text.Append(_text[^1] == '{' ? "" : ",");
        WriteString(key);
        _text.Append(':');
    }

    private void WriteString(string value)
    {
        _text.Append('"');
        foreach (var character in value)
        {
            _ = character switch
            {
                '"' or '\\' => _text.Append('\\').Append(character),
                '\n' => _text.Append("\\n"),
                '\r' => _text.Append("\\r"),
                '\t' => _text.Append("\\t"),
                < ' ' => _text.Append(CultureInfo.InvariantCulture, $"\\u{(int)character:X4}"),
                _ => _text.Append(character),
            };
        }

        _text.Append('"');
    }
}
