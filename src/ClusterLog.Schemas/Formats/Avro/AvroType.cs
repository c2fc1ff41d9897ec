using System.Text.Json;

namespace ClusterLog.Schemas.Formats.Avro;

/// <summary>A node of a schema's type graph, which may have cycles. It does not change after parsing.</summary>
/// <param name="keyword">The value of <c>type</c>, such as <c>int</c> or <c>error</c>.</param>
internal sealed class AvroType(AvroKind kind, string keyword, AvroName? name = null)
{
    public AvroKind Kind { get; } = kind;

    public string Keyword { get; } = keyword;

    public AvroName? Name { get; } = name;

    /// <summary>The full name, or else the keyword. It identifies a union's branch in JSON.</summary>
    public string Label { get; } = name?.ToString() ?? keyword;

    public string? Doc { get; init; }

    public AvroName[] Aliases { get; init; } = [];

    /// <summary>The attributes that the specification does not define for the type, and the logical type's.</summary>
    public KeyValuePair<string, JsonElement>[] Properties { get; init; } = [];

    /// <summary>Null if the logical type is absent, unknown or invalid for this type.</summary>
    public AvroLogicalType? Logical { get; set; }

    public AvroField[] Fields { get; set; } = [];

    public string[] Symbols { get; set; } = [];

    public string? DefaultSymbol { get; set; }

    public AvroType[] Branches { get; set; } = [];

    /// <summary>The type of an array's items or a map's values.</summary>
    public AvroType? Items { get; set; }

    public int Size { get; set; }

    /// <summary>The position of each field, symbol or branch by its name. Null until the type is complete.</summary>
    public Dictionary<string, int>? Positions { get; set; }

    /// <summary>The kind of JSON value that usually represents this type. True stands for both booleans.</summary>
    public JsonValueKind Shape => Logical?.Shape ?? Kind switch
    {
        AvroKind.Null => JsonValueKind.Null,
        AvroKind.Boolean => JsonValueKind.True,
        AvroKind.Int or AvroKind.Long or AvroKind.Float or AvroKind.Double => JsonValueKind.Number,
        AvroKind.Array => JsonValueKind.Array,
        AvroKind.Record or AvroKind.Map => JsonValueKind.Object,
        _ => JsonValueKind.String,
    };

    /// <summary>Returns the position of a field, symbol or branch, or -1.</summary>
    public int IndexOf(string member) => Positions!.GetValueOrDefault(member, -1);

    /// <summary>Describes the type in a message.</summary>
    public override string ToString()
    {
        const int BranchesShown = 8;
        if (Kind == AvroKind.Union)
        {
            var more = Branches.Length > BranchesShown ? ", ..." : "";
            return $"union [{string.Join(", ", Branches.Take(BranchesShown))}{more}]";
        }

        var text = Name is null ? Keyword : $"{Keyword} {AvroProblem.Quote(Label)}";
        return Logical is null ? text : $"{text} ({Logical})";
    }
}
