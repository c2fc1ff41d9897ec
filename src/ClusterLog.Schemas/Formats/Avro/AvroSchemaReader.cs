using System.Text.Json;
using ClusterLog.Protocol.Schemas;

namespace ClusterLog.Schemas.Formats.Avro;

/// <summary>Builds type graphs from schema texts. A text can use the names that earlier ones defined.</summary>
/// <remarks>
/// It follows Java's parser. Apache.Avro's differs: it stops at 64 levels of JSON, ignores an empty namespace, and
/// rejects misplaced logical types and an empty fixed type.
/// </remarks>
internal sealed class AvroSchemaReader
{
    private static readonly JsonDocumentOptions Options = new()
    {
        MaxDepth = SchemaLimits.SchemaDepthMax,
        CommentHandling = JsonCommentHandling.Skip,
    };

    private static readonly Dictionary<string, AvroType> Primitives = Enum.GetValues<AvroKind>()
        .Where(kind => kind <= AvroKind.String)
        .Select(kind => new AvroType(kind, kind.ToString().ToLowerInvariant()))
        .ToDictionary(type => type.Keyword);

    private static readonly string[] TypeKeys =
        ["type", "name", "namespace", "doc", "aliases", "fields", "symbols", "items", "values", "size"];

    private static readonly string[] EnumKeys = [.. TypeKeys, "default"];
    private static readonly string[] FieldKeys = ["name", "type", "doc", "default", "order", "aliases"];

    private readonly Dictionary<AvroName, AvroType> _named = [];
    private readonly List<AvroField> _uncheckedDefaults = [];
    private readonly AvroEncoder _defaults = AvroEncoder.ForDefaults();

    /// <summary>The fields that enclose the current position. They stay after an error, for its message.</summary>
    private readonly List<string> _path = [];

    public IEnumerable<AvroName> Names => _named.Keys;

    public static bool IsPrimitive(string name) => Primitives.ContainsKey(name);

    public AvroType Read(string text)
    {
        AvroType root;
        try
        {
            root = ReadType(JsonElement.Parse(text.TrimStart('\uFEFF'), Options), "");
        }
        catch (JsonException error)
        {
            throw new SchemaException($"The schema is not valid JSON: {AvroProblem.Printable(error.Message, 300)}");
        }
        catch (SchemaException error) when (_path.Count > 0)
        {
            var path = AvroProblem.Printable(string.Join('.', _path), AvroName.LengthMax);
            throw new SchemaException($"Field {path}: {error.Message}", error);
        }

        // A default can contain a value of the enclosing record, so all types must be complete first.
        _uncheckedDefaults.ForEach(field => field.HasUsableDefault = _defaults.CheckDefault(field));
        _uncheckedDefaults.Clear();
        return root;
    }

    private AvroType ReadType(JsonElement json, string space) => json.ValueKind switch
    {
        JsonValueKind.String => Find(json.GetString()!, space),
        JsonValueKind.Array => ReadUnion(json, space),
        _ => ReadObject(new AvroAttributes(json), space),
    };

    private AvroType Find(string name, string space) =>
        Primitives.GetValueOrDefault(name)
        ?? _named.GetValueOrDefault(AvroName.Parse(name, space))
        ?? _named.GetValueOrDefault(AvroName.Parse(name, ""))
        ?? throw new SchemaException(
            $"The type {AvroProblem.Quote(name)} is not defined. Define it before its first use, or add a reference.");

    private AvroType ReadUnion(JsonElement json, string space)
    {
        var union = new AvroType(AvroKind.Union, "union")
        {
            Branches = [.. json.EnumerateArray().Select(branch => ReadType(branch, space))],
        };
        if (Array.Exists(union.Branches, branch => branch.Kind == AvroKind.Union))
        {
            throw new SchemaException("Unions may not immediately contain other unions.");
        }

        Complete(union, union.Branches.Select(branch => branch.Label));
        return union;
    }

    private AvroType ReadObject(AvroAttributes attributes, string space)
    {
        // The .NET library writes a logical type as a wrapper around a fixed type.
        if (attributes.Find("type") is { ValueKind: JsonValueKind.Object } wrapped
            && attributes.Find("logicalType") is not null)
        {
            var wrapper = attributes;
            attributes = new AvroAttributes(wrapped);
            attributes.Merge(wrapper);
        }

        var keyword = attributes.RequireString("type");
        switch (keyword)
        {
            case "record" or "error":
                return ReadNamed(AvroKind.Record, keyword, attributes, space);
            case "enum":
                return ReadNamed(AvroKind.Enum, keyword, attributes, space);
            case "fixed":
                return ReadNamed(AvroKind.Fixed, keyword, attributes, space);
            case "array" or "map":
                return new AvroType(keyword == "map" ? AvroKind.Map : AvroKind.Array, keyword)
                {
                    Items = ReadType(attributes.Require(keyword == "map" ? "values" : "items"), space),
                    Properties = attributes.Except(TypeKeys),
                };
        }

        var type = Find(keyword, space);
        return type.Name is not null ? type : new AvroType(type.Kind, type.Keyword)
        {
            Properties = attributes.Except(TypeKeys),
            Logical = AvroLogicalType.Find(type, attributes),
        };
    }

    private AvroType ReadNamed(AvroKind kind, string keyword, AvroAttributes attributes, string space)
    {
        var name = ReadName(attributes, space);
        var type = new AvroType(kind, keyword, name)
        {
            Doc = attributes.FindString("doc"),
            Aliases = [.. attributes.Aliases().Select(alias => AvroName.Parse(alias, name.Namespace)).Distinct()],
            Properties = attributes.Except(kind == AvroKind.Enum ? EnumKeys : TypeKeys),
        };
        var isNew = _named.TryAdd(name, type);
        if (kind == AvroKind.Record)
        {
            type.Fields = [.. attributes.RequireArray("fields").Select(field => ReadField(field, name.Namespace))];
            Complete(type, type.Fields.Select(field => field.Name));
        }
        else if (kind == AvroKind.Enum)
        {
            type.Symbols = [.. attributes.RequireStrings("symbols").Select(AvroName.Check)];
            type.DefaultSymbol = attributes.FindString("default");
            Complete(type, type.Symbols);
        }
        else
        {
            type.Size = attributes.FindInt("size") is >= 0 and int size
                ? size
                : throw new SchemaException($"The \"size\" of {type} must be a whole number, 0 or more.");
            type.Logical = AvroLogicalType.Find(type, attributes);
        }

        return isNew ? type : CheckRedefinition(_named[name], type);
    }

    private static AvroName ReadName(AvroAttributes attributes, string space)
    {
        var name = AvroName.Parse(attributes.RequireString("name"), attributes.FindString("namespace") ?? space);
        AvroName.Check(name.Simple);
        var fullName = name.ToString();
        if (fullName.Length > AvroName.LengthMax)
        {
            throw new SchemaException($"{AvroProblem.Quote(fullName)} is longer than {AvroName.LengthMax} characters.");
        }

        return IsPrimitive(fullName)
            ? throw new SchemaException($"A type cannot have the name of the primitive type '{fullName}'.")
            : name;
    }

    /// <summary>Two references may each contain a copy of a shared type.</summary>
    private static AvroType CheckRedefinition(AvroType first, AvroType second)
    {
        var enclosesSecond = first is { Kind: AvroKind.Record, Positions: null };
        return !enclosesSecond && AvroSchemaPrinter.PrintAlone(first) == AvroSchemaPrinter.PrintAlone(second)
            ? first
            : throw new SchemaException($"The type {AvroProblem.Quote(first.Label)} has two different definitions.");
    }

    private AvroField ReadField(JsonElement json, string space)
    {
        var attributes = new AvroAttributes(json);
        var name = AvroName.Check(attributes.RequireString("name"));
        _path.Add(name);
        var order = attributes.Find("order") is null ? "ascending" : attributes.RequireString("order");
        var field = new AvroField(name, ReadType(attributes.Require("type"), space))
        {
            Doc = attributes.FindString("doc"),
            Default = attributes.Find("default"),
            Aliases = [.. attributes.Aliases()],
            Properties = attributes.Except(FieldKeys),
            Order = order.ToLowerInvariant() switch
            {
                "ascending" => null,
                "descending" => "descending",
                "ignore" => "ignore",
                _ => throw new SchemaException("\"order\" must be ascending, descending or ignore."),
            },
        };
        if (field.Default is not null)
        {
            _uncheckedDefaults.Add(field);
        }

        _path.RemoveAt(_path.Count - 1);
        return field;
    }

    private static void Complete(AvroType type, IEnumerable<string> members)
    {
        type.Positions = [];
        foreach (var member in members)
        {
            if (!type.Positions.TryAdd(member, type.Positions.Count))
            {
                throw new SchemaException($"Duplicate name {AvroProblem.Quote(member)} in the {type}.");
            }
        }

        if (type.DefaultSymbol is { } symbol && type.IndexOf(symbol) < 0)
        {
            throw new SchemaException($"Default {AvroProblem.Quote(symbol)} not found in symbols of the {type}.");
        }
    }
}
