using Microsoft.CodeAnalysis;

namespace ClusterLog.Generators;

/// <summary>Reads attributes and names from the compiler's symbols.</summary>
internal static class Symbols
{
    public const string AttributeNamespace = "ClusterLog.Protocol.Serialization";

    private static readonly SymbolDisplayFormat FullFormat = SymbolDisplayFormat.FullyQualifiedFormat
        .AddMiscellaneousOptions(SymbolDisplayMiscellaneousOptions.IncludeNullableReferenceTypeModifier);

    /// <summary>The attribute of this name, given without the suffix "Attribute"; null if there is none.</summary>
    public static AttributeData? FindAttribute(this ISymbol symbol, string name) =>
        symbol.GetAttributes().FirstOrDefault(attribute => attribute.AttributeClass?.Name == $"{name}Attribute");

    /// <summary>The value of a named argument, or the default if it or the attribute is missing.</summary>
    public static T? Named<T>(this AttributeData? attribute, string name) =>
        attribute?.NamedArguments.FirstOrDefault(argument => argument.Key == name).Value.Value is T value
            ? value
            : default;

    /// <summary>The name that refers to the type from any namespace.</summary>
    public static string FullName(this ITypeSymbol type) => type.ToDisplayString(FullFormat);

    /// <summary>The T of <c>T?</c>; null if the type is not nullable.</summary>
    public static ITypeSymbol? WithoutNull(this ITypeSymbol type) => type switch
    {
        INamedTypeSymbol { OriginalDefinition.SpecialType: SpecialType.System_Nullable_T } value =>
            value.TypeArguments[0],
        { NullableAnnotation: NullableAnnotation.Annotated } =>
            type.WithNullableAnnotation(NullableAnnotation.NotAnnotated),
        _ => null,
    };

    public static string CamelCase(this string name) => char.ToLowerInvariant(name[0]) + name.Substring(1);
}
