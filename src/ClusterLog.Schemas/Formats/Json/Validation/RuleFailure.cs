using System.Text.Json;
using ClusterLog.Schemas.Formats.Json.Model;

namespace ClusterLog.Schemas.Formats.Json.Validation;

/// <summary>A keyword that a value breaks. Valid payloads fail branches too, so its text is made late.</summary>
internal sealed record RuleFailure(FieldPath? Path, SchemaNode Node, JsonElement Value, string Keyword)
{
    /// <summary>The union of which this is the most likely of several failed branches, or null.</summary>
    public string? Union { get; init; }

    /// <summary>Chooses the failure that explains best why no branch of a union matches.</summary>
    /// <param name="own">The failure of the union as a whole.</param>
    public static RuleFailure Closest(RuleFailure own, List<RuleFailure> branches)
    {
        var depth = own.Path?.Depth ?? 0;
        var candidates = branches.FindAll(branch => branch.Closeness(depth) > 0);
        return candidates switch
        {
            [] when !own.Node.PossibleTypes.HasFlag(JsonValues.TypeOf(own.Value)) => own with { Keyword = "type" },
            [] => branches[0],
            [var only] => only,
            _ => candidates.MaxBy(branch => branch.Closeness(depth))! with { Union = own.Keyword },
        };
    }

    public override string ToString()
    {
        var subject = Path?.Link.Keyword == "propertyNames" ? "the property's name is invalid: " : "";
        var union = Union is null ? "" : $"; no other branch of {Union} matches either";
        return $"{FieldPath.Format(Path)}{MissingProperty()}: {subject}{Reason()}{union}";
    }

    /// <summary>A wrong type or a wrong tag suggests that the value was meant for another branch.</summary>
    private int Closeness(int unionDepth) => (Keyword, (Path?.Depth ?? 0) - unionDepth) switch
    {
        ("type", 0) => 0,
        ("enum", <= 1) => 1,
        (_, var depth) => 2 + depth,
    };

    private string MissingProperty() => Keyword == "required"
        ? JsonText.PathSegment(Node.Required.First(name => !Value.TryGetProperty(name, out _)))
        : "";

    private string Reason() => Keyword switch
    {
        "type" when Node.Types == JsonTypes.None && Path?.Link is { Name: null } link =>
            $"is not allowed ({link.Keyword})",
        "required" => "is missing (required)",
        "minItems" or "maxItems" => Count(Node.ItemCount, Value.GetArrayLength(), "items", "Items"),
        "minProperties" or "maxProperties" =>
            Count(Node.PropertyCount, Value.GetPropertyCount(), "properties", "Properties"),
        "contains" when Node.ContainsCount.Max == int.MaxValue =>
            $"must have at least {Node.ContainsCount.Min} matching items (contains)",
        "contains" => $"must have {Node.ContainsCount.Min} to {Node.ContainsCount.Max} matching items (contains)",
        "oneOf" => "matches more than one branch (oneOf)",
        "not" => "matches a schema that it must not match (not)",
        _ => ValueRules.Describe(Keyword, Node, Value) ?? $"is invalid ({Keyword})",
    };

    private static string Count(CountRange range, int count, string unit, string keyword) =>
        $"must have {range.FindBrokenRule(new(count, count), unit, keyword)}";
}
