using System.Runtime.InteropServices;
using System.Text.Json;
using System.Text.Json.Nodes;
using ClusterLog.Schemas.Formats.Json.Model;
using Json.Pointer;
using Json.Schema;

namespace ClusterLog.Schemas.Formats.Json.Validation;

/// <summary>
/// The state of one validation. JsonSchema.Net runs in its fastest mode, which reports only a flag, and calls back
/// for every subschema. That is where work and depth are bounded and the reason for a failure is kept. The library
/// hands its options to every keyword, which is why this class derives from them.
/// </summary>
internal sealed class PayloadEvaluation(SchemaNode root, WorkBudget budget) : EvaluationOptions
{
    // Under an unevaluated keyword, the library builds and keeps a detailed result for every subschema.
    private const int AnnotationCost = 24;

    private static readonly KeywordEvaluation Passed = new() { Keyword = GuardedDialect.Link, IsValid = true };

    // The failed subschemas of the nodes in progress, each with the keyword that holds it.
    private readonly List<(string Keyword, RuleFailure Failure)> _failures = [];
    private CompiledSchema? _current;
    private KeywordEvaluation[]? _currentResults;
    private FieldPath? _path;
    private int _depth;

    /// <exception cref="SchemaException">A limit was exceeded.</exception>
    public bool Accepts(JsonElement value)
    {
        OutputFormat = OutputFormat.Flag;
        return GuardedDialect.Entry.Evaluate(value, this).IsValid;
    }

    /// <summary>Returns null for a valid value, or the field's path and the rule or limit that it breaks.</summary>
    public string? Explain(JsonElement value)
    {
        try
        {
            return Accepts(value) ? null : _failures[0].Failure.ToString();
        }
        catch (SchemaException exception)
        {
            return $"{FieldPath.Format(_path)}: cannot be validated: {exception.Message}";
        }
    }

    /// <summary>Runs as a node's first keyword, to get the array in which the library collects its results.</summary>
    public KeywordEvaluation Begin(in EvaluationContext context)
    {
        _currentResults = context.EvaluatedKeywords;
        return KeywordEvaluation.Ignore;
    }

    /// <summary>Evaluates a subschema of the current node.</summary>
    public KeywordEvaluation Follow(int index, in EvaluationContext context)
    {
        budget.Spend(1);
        if (FirstFailedKeyword() is not null)
        {
            // The library goes on after a failed keyword, although the outcome is certain.
            return Passed;
        }

        var link = _current?.Links[index] ?? new SchemaLink("", null, root);
        var value = context.Instance;
        if (link.Trigger is { } name && !(value.ValueKind == JsonValueKind.Object && value.TryGetProperty(name, out _)))
        {
            return Passed;
        }

        var outerPath = _path;
        if (link.SelectsItem || link.SelectsProperty)
        {
            var firstIndex = link.Keyword == "items" ? _current!.Node.PrefixItems.Length : 0;
            _path = new(_path, link, context.InstanceLocation, firstIndex);
        }

        var failure = Evaluate(link.Target, context, out var results);
        _path = outerPath;
        if (failure is not null && !link.IsTest)
        {
            _failures.Add((link.Keyword, failure));
        }

        // The unevaluated keywords read the annotations in the details.
        var details = results is null || context.CanOptimize ? null : new[] { results };
        return Passed with { IsValid = failure is null, Details = details };
    }

    /// <summary>Evaluates <c>patternProperties</c>. The library reads the matched names from the annotation.</summary>
    public KeywordEvaluation MatchPatternProperties(in EvaluationContext context)
    {
        if (context.Instance.ValueKind != JsonValueKind.Object)
        {
            return KeywordEvaluation.Ignore;
        }

        var result = Passed with { Keyword = "patternProperties" };
        var patterns = _current!.Node.PatternProperties;
        var matched = new JsonArray();
        foreach (var property in context.Instance.EnumerateObject())
        {
            var name = property.Name;
            var inner = context with { Instance = property.Value, InstanceLocation = JsonPointer.Create(name) };

            // Escaped names are wrong in the annotation of properties, so this annotation lists them.
            budget.Spend(1);
            var isMatched = CompiledSchema.IsEscaped(name) && _current.Node.Properties.ContainsKey(name);
            for (var i = 0; i < patterns.Length; i++)
            {
                var matches = patterns[i].Pattern.IsMatch(name, budget);
                if (matches && !Follow(_current.FirstPatternLink + i, inner).IsValid)
                {
                    return result with { IsValid = false };
                }

                isMatched |= matches;
            }

            if (isMatched)
            {
                matched.Add((JsonNode)name);
            }
        }

        return result with { Annotation = JsonElement.Parse(matched.ToJsonString()) };
    }

    /// <summary>The steps for the library's own work on a value. It finds each name by a linear search.</summary>
    private static long Cost(CompiledSchema schema, JsonElement value)
    {
        const int NodeCost = 2;
        if (value.ValueKind != JsonValueKind.Object)
        {
            return NodeCost + (value.ValueKind == JsonValueKind.Array ? value.GetArrayLength() / 16 : 0);
        }

        var size = 4L;
        foreach (var property in value.EnumerateObject())
        {
            size += 1 + (JsonMarshal.GetRawUtf8PropertyName(property).Length / 32);
        }

        return NodeCost + ((schema.NameLookups + 4) * size / 32);
    }

    private RuleFailure? Evaluate(SchemaNode node, in EvaluationContext context, out EvaluationResults? results)
    {
        results = null;
        if (ValueRules.FindBrokenKeyword(node, context.Instance, budget) is { } broken)
        {
            return new(_path, node, context.Instance, broken);
        }

        var compiled = CompiledSchema.Of(node);
        if (compiled.Schema is null)
        {
            return null;
        }

        budget.Spend(Cost(compiled, context.Instance) + (context.CanOptimize ? 0 : AnnotationCost));
        if (++_depth > JsonSchemaLimits.EvaluationDepthMax)
        {
            throw new SchemaException($"more than {JsonSchemaLimits.EvaluationDepthMax} subschemas are nested");
        }

        var outer = (_current, _currentResults);
        var firstFailure = _failures.Count;
        (_current, _currentResults) = (compiled, null);

        // The library copies both paths at every step, so they start again at each node.
        results = compiled.Schema.Evaluate(
            context with { InstanceLocation = JsonPointer.Empty, EvaluationPath = JsonPointer.Empty });
        var failure = results.IsValid
            ? null
            : FindCause(new(_path, node, context.Instance, FirstFailedKeyword()!), firstFailure);

        _failures.RemoveRange(firstFailure, _failures.Count - firstFailure);
        (_current, _currentResults) = outer;
        _depth--;
        return failure;
    }

    private string? FirstFailedKeyword()
    {
        foreach (ref readonly var result in _currentResults.AsSpan())
        {
            if (result is { IsValid: false, ContributesToValidation: true })
            {
                return result.Keyword;
            }
        }

        return null;
    }

    /// <summary>Replaces the failure of a keyword with that of the subschema that caused it, if there is one.</summary>
    private RuleFailure FindCause(RuleFailure own, int firstFailure)
    {
        // The library has formatted an error message.
        budget.Spend(4 + (own.Keyword == "required" ? own.Node.Required.Length / 4 : 0));
        var causes = _failures.Skip(firstFailure)
            .Where(each => each.Keyword == own.Keyword)
            .Select(each => each.Failure)
            .ToList();
        return own.Keyword switch
        {
            "oneOf" when causes.Count < own.Node.OneOf.Length => own,
            "oneOf" or "anyOf" => RuleFailure.Closest(own, causes),
            _ => causes.FirstOrDefault(own),
        };
    }
}
