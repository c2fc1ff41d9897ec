using Microsoft.CodeAnalysis;

namespace ClusterLog.Generators.Commands;

/// <summary>Finds the commands of a family and checks that each has a kind of its own.</summary>
internal static class FamilyParser
{
    private const int DefaultCapacity = 256;

    private static readonly DiagnosticDescriptor DuplicateKind = Errors.Create(
        "CLG020", "Duplicate command kind", "'{0}' and '{1}' both have kind {2}; choose a kind that was never used");

    private static readonly DiagnosticDescriptor MissingKind = Errors.Create(
        "CLG021",
        "Missing command kind",
        "'{0}' is a '{1}', so it needs exactly one [Command] attribute without 'When'");

    private static readonly DiagnosticDescriptor IncompleteGate = Errors.Create(
        "CLG022", "Incomplete feature gate", "Kind {0} of '{1}' needs both 'Level' and 'Feature', or neither");

    public static FamilyModel Parse(INamedTypeSymbol codec, AttributeData attribute)
    {
        var root = (INamedTypeSymbol)attribute.ConstructorArguments[0].Value!;
        var kinds = new List<KindModel>();
        foreach (var command in TypesIn(codec.ContainingAssembly.GlobalNamespace).Where(type => IsMember(type, root)))
        {
            var own = KindsOf(command).ToList();
            if (own.Count(static kind => kind.When is null) != 1)
            {
                throw new DeclarationException(MissingKind, command, command.Name, root.Name);
            }

            kinds.AddRange(own);
        }

        kinds.AddRange(codec.GetMembers().OfType<IMethodSymbol>().SelectMany(KindsOf));
        var sorted = kinds.OrderBy(static kind => kind.Number).ToList();
        foreach (var (first, second) in sorted.Zip(sorted.Skip(1), static (first, second) => (first, second)))
        {
            if (first.Number == second.Number)
            {
                throw new DeclarationException(
                    DuplicateKind, second.Owner, first.Owner.Name, second.Owner.Name, second.Number);
            }
        }

        var description = (string)attribute.ConstructorArguments[1].Value!;
        var capacity = attribute.Named<int>("Capacity");
        return new(codec, root.FullName(), description, capacity > 0 ? capacity : DefaultCapacity, sorted);
    }

    private static IEnumerable<INamedTypeSymbol> TypesIn(INamespaceOrTypeSymbol container)
    {
        IEnumerable<INamespaceOrTypeSymbol> members =
            container is INamespaceSymbol space ? space.GetMembers() : container.GetTypeMembers();
        return members.SelectMany(TypesIn).Concat(members.OfType<INamedTypeSymbol>());
    }

    private static bool IsMember(INamedTypeSymbol type, INamedTypeSymbol root) =>
        !type.IsAbstract
        && (DerivesFrom(type, root) || type.AllInterfaces.Contains(root, SymbolEqualityComparer.Default));

    private static bool DerivesFrom(INamedTypeSymbol? type, INamedTypeSymbol root) =>
        type is not null && (SymbolEqualityComparer.Default.Equals(type, root) || DerivesFrom(type.BaseType, root));

    private static IEnumerable<KindModel> KindsOf(ISymbol owner)
    {
        foreach (var attribute in owner.GetAttributes())
        {
            // The compiler reports an attribute whose argument is missing or is no constant.
            if (attribute.AttributeClass?.Name != "CommandAttribute"
                || attribute.ConstructorArguments.FirstOrDefault().Value is not int number)
            {
                continue;
            }

            var (level, feature) = (attribute.Named<int>("Level"), attribute.Named<string>("Feature"));
            if ((level == 0) != (feature is null))
            {
                throw new DeclarationException(IncompleteGate, owner, number, owner.Name);
            }

            yield return new(number, owner, attribute.Named<string>("When"), level, feature ?? "");
        }
    }
}
