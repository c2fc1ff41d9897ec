namespace ClusterLog.Schemas.Tests.Formats.Json;

/// <summary>
/// Makes small schemas and values from few names and numbers, so that they often match. The seed decides the shape.
/// An edit seed changes some keywords, as a new version of the schema would.
/// </summary>
internal sealed class RandomJsonSchema(int seed, int? editSeed = null)
{
    private static readonly string[] Scalars =
        ["null", "true", "false", "0", "1", "2", "3", "-1", "0.5", "1.5", "''", "'a'", "'b'", "'ab'", "'ba1'"];

    private static readonly string[] Names = ["'a'", "'b'", "'ab'", "'c'"];
    private static readonly string[] Bounds = ["minimum", "maximum", "exclusiveMinimum", "exclusiveMaximum"];
    private static readonly string[] Counts = ["Length", "Items", "Properties", "Contains"];
    private static readonly string[] Patterns = ["'^a'", "'^b'", "'b$'", "'^ab?'"];
    private static readonly string[] Types = ["'null'", "'boolean'", "'integer'", "'number'", "'string'", "'array'"];

    private readonly Random? _edits = editSeed is { } value ? new Random(value) : null;

    public static string Value(Random random, int depth = 2) => random.Next(depth == 0 ? 1 : 4) switch
    {
        0 => Pick(random, Scalars),
        1 => $"[{Repeat(random.Next(4), () => Value(random, depth - 1))}]",
        _ => $"{{{string.Join(',', Some(random, Names).Select(name => $"{name}:{Value(random, depth - 1)}"))}}}",
    };

    public string Build() => $"{{{JsonSchemas.Draft2020},{Keywords(new Random(seed), 3, mayRecurse: false)}}}";

    private static string Pick(Random random, params string[] options) => options[random.Next(options.Length)];

    private static string[] Some(Random random, string[] options) => [.. options.Where(_ => random.Next(3) == 0)];

    private static string Repeat(int count, Func<string> item) =>
        string.Join(',', Enumerable.Range(0, count).Select(_ => item()));

    private static string Assertion(Random random) => random.Next(10) switch
    {
        0 or 1 => $"'type':[{Pick(random, Types)},{Pick(random, "'object'", "'null'")}]",
        2 => $"'enum':[{Repeat(1 + random.Next(4), () => Value(random, random.Next(2)))}]",
        3 => $"'{Pick(random, Bounds)}':{Scalars[random.Next(3, 10)]}",
        4 => $"'multipleOf':{Pick(random, "0.5", "1", "2", "1.5")}",
        5 => $"'{Pick(random, "min", "max")}{Pick(random, Counts)}':{random.Next(3)}",
        6 => Pick(random, $"'pattern':{Pick(random, Patterns)}", "'uniqueItems':true"),
        7 => $"'dependentRequired':{{{Pick(random, Names)}:[{Pick(random, Names)}]}}",
        _ => $"'required':[{string.Join(',', Some(random, Names))}]",
    };

    private string Schema(Random random, int depth, bool mayRecurse) => random.Next(10) switch
    {
        0 => "false",
        1 when mayRecurse => "{'$ref':'#'}",
        _ => $"{{{Keywords(random, depth, mayRecurse)}}}",
    };

    private string Keywords(Random random, int depth, bool mayRecurse)
    {
        var keywords = Enumerable.Range(0, 1 + random.Next(depth + 1)).Select(_ =>
        {
            // Each keyword has its own generator, so that an edit leaves the others as they are.
            var keywordSeed = random.Next();
            var own = new Random(_edits?.Next(8) == 0 ? _edits.Next() : keywordSeed);
            return depth == 0 || own.Next(3) == 0 ? Assertion(own) : Applicator(own, depth - 1, mayRecurse);
        });
        return string.Join(',', keywords.ToList().DistinctBy(keyword => keyword.Split(':')[0]));
    }

    private string Applicator(Random random, int depth, bool mayRecurse)
    {
        string Here() => Schema(random, depth, mayRecurse);
        string Below() => Schema(random, depth, mayRecurse: true);

        // At most one branch of a oneOf accepts objects, because the check tolerates object branches that overlap.
        string NoObject() => $"{{'type':{Pick(random, Types)},'allOf':[{Here()}]}}";
        return random.Next(13) switch
        {
            0 or 1 or 2 => $"'properties':{{{string.Join(',', Some(random, Names).Select(n => $"{n}:{Below()}"))}}}",
            3 => $"'patternProperties':{{{string.Join(',', Some(random, Patterns).Select(p => $"{p}:{Below()}"))}}}",
            4 or 5 => $"'{Pick(random, "additional", "unevaluated")}Properties':{Pick(random, "false", Below())}",
            6 => $"'{Pick(random, "items", "contains", "unevaluatedItems", "propertyNames")}':{Below()}",
            7 => $"'prefixItems':[{Repeat(1 + random.Next(2), Below)}]",
            8 => $"'{Pick(random, "allOf", "anyOf")}':[{Repeat(1 + random.Next(3), Here)}]",
            9 => $"'oneOf':[{Here()},{Repeat(1 + random.Next(2), NoObject)}]",
            10 => $"'not':{Here()}",
            11 => $"'dependentSchemas':{{{Pick(random, Names)}:{Here()}}}",
            _ => $"'if':{Here()},'then':{Here()},'else':{Here()}",
        };
    }
}
