using System.Text.Json;
using Json.Schema;
using Json.Schema.Keywords;

namespace ClusterLog.Schemas.Formats.Json.Validation;

/// <summary>
/// The JsonSchema.Net dialect of a <see cref="CompiledSchema"/>: the library's structural keywords of draft 2020-12,
/// and three that call back into <see cref="PayloadEvaluation"/>.
/// </summary>
internal static class GuardedDialect
{
    public const string Begin = "$begin";
    public const string Link = "$link";
    public const string Patterns = "$patterns";

    private static readonly Uri BaseUri = new("schema://compiled/");

    private static readonly Dialect Dialect = new(
    [
        new BeginKeyword(), new LinkKeyword(), new PatternsKeyword(),
        PropertiesKeyword.Instance, AdditionalPropertiesKeyword.Instance, UnevaluatedPropertiesKeyword.Instance,
        PropertyNamesKeyword.Instance, RequiredKeyword.Instance,
        MinPropertiesKeyword.Instance, MaxPropertiesKeyword.Instance,
        PrefixItemsKeyword.Instance, ItemsKeyword.Instance, UnevaluatedItemsKeyword.Instance,
        MinItemsKeyword.Instance, MaxItemsKeyword.Instance,
        ContainsKeyword.Instance, MinContainsKeyword.Instance, MaxContainsKeyword.Instance,
        AllOfKeyword.Instance, AnyOfKeyword.Instance, OneOfKeyword.Instance, NotKeyword.Instance,
        IfKeyword.Instance, ThenKeyword.Instance, ElseKeyword.Instance,

        // Never used, but additionalProperties demands that the dialect has it.
        PatternPropertiesKeyword.Instance,
    ]);

    /// <summary>The schema that starts every evaluation. It links to the evaluation's root.</summary>
    public static JsonSchema Entry { get; } = Build(JsonElement.Parse($$"""{"{{Link}}":0}"""));

    /// <summary>The library adds every schema to a registry, which by default is global. This one is not.</summary>
    public static JsonSchema Build(JsonElement schema) =>
        JsonSchema.Build(schema, new() { Dialect = Dialect, SchemaRegistry = new() }, BaseUri);

    private abstract class CallbackKeyword(string name) : IKeywordHandler
    {
        public string Name => name;

        public object? ValidateKeywordValue(JsonElement value) => value.GetInt32();

        public void BuildSubschemas(KeywordData keyword, BuildContext context)
        {
            // Subschemas are compiled when a payload first reaches them.
        }

        public abstract KeywordEvaluation Evaluate(KeywordData keyword, EvaluationContext context);
    }

    private sealed class BeginKeyword() : CallbackKeyword(Begin)
    {
        public override KeywordEvaluation Evaluate(KeywordData keyword, EvaluationContext context) =>
            ((PayloadEvaluation)context.Options).Begin(context);
    }

    private sealed class LinkKeyword() : CallbackKeyword(Link)
    {
        public override KeywordEvaluation Evaluate(KeywordData keyword, EvaluationContext context) =>
            ((PayloadEvaluation)context.Options).Follow((int)keyword.Value!, context);
    }

    private sealed class PatternsKeyword() : CallbackKeyword(Patterns)
    {
        public override KeywordEvaluation Evaluate(KeywordData keyword, EvaluationContext context) =>
            ((PayloadEvaluation)context.Options).MatchPatternProperties(context);
    }
}
