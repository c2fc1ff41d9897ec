using Microsoft.CodeAnalysis;

namespace ClusterLog.Generators;

/// <summary>
/// The source generated for one declaration, or its error. It holds no symbols and is compared by value, so the
/// compiler reuses a file that an edit has not changed.
/// </summary>
internal sealed record GeneratedFile(string Name, string? Source, Diagnostic? Error)
{
    public static GeneratedFile For(INamedTypeSymbol type, string suffix, Func<string> emit)
    {
        var name = $"{type.ContainingNamespace}.{type.Name}.{suffix}.g.cs";
        try
        {
            return new(name, emit(), null);
        }
        catch (DeclarationException exception)
        {
            return new(name, null, exception.Diagnostic);
        }
    }

    public void AddTo(SourceProductionContext context)
    {
        if (Error is not null)
        {
            context.ReportDiagnostic(Error);
        }
        else
        {
            context.AddSource(Name, Source!);
        }
    }
}
