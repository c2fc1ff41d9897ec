using Microsoft.CodeAnalysis;

namespace ClusterLog.Generators;

/// <summary>A declaration is invalid. <see cref="GeneratedFile"/> turns this into a compile error.</summary>
internal sealed class DeclarationException(DiagnosticDescriptor error, ISymbol at, params object[] arguments)
    : Exception(error.Id)
{
    public Diagnostic Diagnostic { get; } =
        Diagnostic.Create(error, at.Locations.FirstOrDefault(static location => location.IsInSource), arguments);
}
