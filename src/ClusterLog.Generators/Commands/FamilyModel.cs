using Microsoft.CodeAnalysis;

namespace ClusterLog.Generators.Commands;

/// <summary>A closed set of commands that share a codec.</summary>
/// <param name="Codec">The class that gets the generated methods.</param>
/// <param name="Root">The full name of the type that the commands derive from.</param>
/// <param name="Kinds">In ascending order.</param>
internal sealed record FamilyModel(
    INamedTypeSymbol Codec, string Root, string Description, int Capacity, IReadOnlyList<KindModel> Kinds);

/// <summary>One <c>[Command]</c> attribute.</summary>
/// <param name="Owner">The command's type, or the codec's method that reads the kind.</param>
/// <param name="Level">0 if the kind has no feature level.</param>
internal sealed record KindModel(int Number, ISymbol Owner, string? When, int Level, string Feature);
