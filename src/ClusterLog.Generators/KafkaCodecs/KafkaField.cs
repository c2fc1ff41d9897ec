using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;

namespace ClusterLog.Generators.KafkaCodecs;

/// <summary>A parameter of a Kafka message's record, with the C# expressions that its attributes stand for.</summary>
internal sealed class KafkaField(IParameterSymbol parameter)
{
    public string Name => parameter.Name;

    public string Local => $"field{parameter.Ordinal}";

    public ITypeSymbol Type => parameter.Type;

    public bool IsNullable => parameter.NullableAnnotation == NullableAnnotation.Annotated;

    public object? Tag => Find("Tag")?.ConstructorArguments[0].Value;

    /// <summary>Its value in a version that lacks it.</summary>
    public string Default
    {
        get
        {
            if (Find("Since") is { NamedArguments.Length: > 0 } since)
            {
                return $"({NameOf(Type)})({since.NamedArguments[0].Value.ToCSharpString()})";
            }

            return Type switch
            {
                _ when IsNullable => "null",
                IArrayTypeSymbol => "[]",
                { Name: "String" } => "\"\"",
                { Name: "RecordSet" } => "RecordSet.Empty",
                _ => "default",
            };
        }
    }

    public static string NameOf(ITypeSymbol type) => type.ToDisplayString(SymbolDisplayFormat.FullyQualifiedFormat);

    /// <summary>Whether the version of this reader or writer has the field.</summary>
    public string IsIn(string stream)
    {
        var since = Find("Since")?.ConstructorArguments[0].Value;
        var until = Find("Until")?.ConstructorArguments[0].Value;
        var lower = since is null ? "true" : $"{stream}.Version >= {since}";
        return until is null ? lower : $"{lower} && {stream}.Version <= {until}";
    }

    private AttributeData? Find(string name) =>
        parameter.GetAttributes().FirstOrDefault(one => one.AttributeClass?.Name == $"{name}Attribute");
}
