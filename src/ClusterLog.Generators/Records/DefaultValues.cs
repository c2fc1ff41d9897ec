using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace ClusterLog.Generators.Records;

/// <summary>The value that an optional field has when it is absent.</summary>
internal static class DefaultValues
{
    /// <summary>A parameter's default or a property's initializer, as an expression that needs no usings.</summary>
    public static string Of(ISymbol member, ITypeSymbol type, Compilation compilation)
    {
        if (member is IParameterSymbol parameter)
        {
            return Constant(parameter.HasExplicitDefaultValue ? parameter.ExplicitDefaultValue : null);
        }

        var syntax = member.DeclaringSyntaxReferences.FirstOrDefault()?.GetSyntax() as PropertyDeclarationSyntax;
        var initializer = syntax?.Initializer?.Value;
        if (initializer is null || initializer.IsKind(SyntaxKind.DefaultLiteralExpression))
        {
            return Constant(null);
        }

        if (initializer is CollectionExpressionSyntax { Elements.Count: 0 })
        {
            return "[]";
        }

        var model = compilation.GetSemanticModel(initializer.SyntaxTree);
        if (model.GetConstantValue(initializer) is { HasValue: true } constant)
        {
            return Constant(constant.Value);
        }

        var shared = model.GetSymbolInfo(initializer).Symbol;
        return shared is { IsStatic: true } and (IFieldSymbol or IPropertySymbol)
            ? $"{shared.ContainingType.FullName()}.{shared.Name}"
            : throw new DeclarationException(Errors.UnsupportedDefault, member, member.Name);

        string Constant(object? value) => value switch
        {
            not null => $"({type.FullName()})({Literal(value)})",
            _ when type.IsValueType || type.WithoutNull() is not null => $"default({type.FullName()})",
            _ => throw new DeclarationException(Errors.UnsupportedDefault, member, member.Name),
        };
    }

    /// <summary>A test that a value, written as {0}, differs from the default.</summary>
    public static string IsSet(ITypeSymbol type, string defaultValue) => type switch
    {
        _ when defaultValue != "[]" && defaultValue != $"default({type.FullName()})" => $"{{0}} != {defaultValue}",
        _ when type.WithoutNull() is not null => "{0} is not null",
        { Name: "ImmutableArray" } => "!{0}.IsDefaultOrEmpty",
        { Name: "IReadOnlyList" } => "{0}.Count > 0",
        { Name: "ReadOnlyMemory" or "ReadOnlySequence" } or IArrayTypeSymbol => "{0}.Length > 0",
        _ => $"{{0}} != {defaultValue}",
    };

    public static string Literal(object value) =>
        SymbolDisplay.FormatPrimitive(value, quoteStrings: true, useHexadecimalNumbers: false);
}
