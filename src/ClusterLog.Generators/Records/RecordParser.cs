using Microsoft.CodeAnalysis;

namespace ClusterLog.Generators.Records;

/// <summary>Finds a record's fields: the constructor's parameters, then marked properties.</summary>
internal static class RecordParser
{
    // The values of NullField.
    private const int WriteNil = 1;
    private const int OmitRest = 2;

    /// <param name="ignored">Properties that the caller encodes in another way.</param>
    /// <exception cref="DeclarationException">The declaration is invalid.</exception>
    public static RecordModel Parse(INamedTypeSymbol type, Compilation compilation, params string[] ignored)
    {
        var members = Members(type).Where(member => !ignored.Contains(member.Name)).ToList();
        if (members.FirstOrDefault(IsUnmarkedProperty) is { } unmarked)
        {
            throw new DeclarationException(Errors.UnmarkedProperty, unmarked, unmarked.Name);
        }

        return new(
            type,
            ParseFields(type, members, compilation),
            Exact: type.GetAttributes().Any(static attribute => attribute.Named<bool>("Exact")),
            HasValidate: type.GetMembers("Validate").Any(TakesReader));
    }

    /// <summary>An inlined type may come from any assembly, so its unmarked properties are ignored.</summary>
    public static RecordModel ParseInline(INamedTypeSymbol type, Compilation compilation)
    {
        var members = Members(type).Where(static member => !IsUnmarkedProperty(member)).ToList();
        return new(type, ParseFields(type, members, compilation), Exact: false, HasValidate: false);
    }

    /// <summary>The longest constructor whose parameters are all properties: a record's primary constructor.</summary>
    public static IMethodSymbol? FindConstructor(INamedTypeSymbol type) => type.InstanceConstructors
        .Where(constructor => constructor.Parameters.All(parameter => FindProperty(type, parameter.Name) is not null))
        .OrderByDescending(static constructor => constructor.Parameters.Length)
        .FirstOrDefault();

    public static IPropertySymbol? FindProperty(INamedTypeSymbol? type, string name) => type is null
        ? null
        : type.GetMembers().OfType<IPropertySymbol>().FirstOrDefault(p => p.Name.CamelCase() == name.CamelCase())
            ?? FindProperty(type.BaseType, name);

    private static IEnumerable<ISymbol> Members(INamedTypeSymbol type)
    {
        var parameters = FindConstructor(type)?.Parameters
            ?? throw new DeclarationException(Errors.NoConstructor, type, type.Name);
        var properties = type.GetMembers().OfType<IPropertySymbol>()
            .Where(static property => property is { IsStatic: false, SetMethod: not null })
            .Where(property => parameters.All(parameter => parameter.Name.CamelCase() != property.Name.CamelCase()));
        return parameters.Concat<ISymbol>(properties)
            .Where(static member => member.FindAttribute("WireIgnore") is null);
    }

    private static List<Field> ParseFields(INamedTypeSymbol type, List<ISymbol> members, Compilation compilation)
    {
        var fields = new List<Field>();
        foreach (var member in members)
        {
            var field = ParseField(FindProperty(type, member.Name)!, member, fields, compilation);
            var previous = fields.LastOrDefault();
            if (previous?.Optional is not null && field.Optional is null)
            {
                throw new DeclarationException(Errors.RequiredAfterOptional, member, member.Name);
            }

            if (field.Optional is { WithPrevious: true }
                && (previous?.Optional is null || field.Optional.When is not null))
            {
                const string Reason = "it needs an optional field before it, and only a group's first field has When";
                throw new DeclarationException(Errors.InvalidOption, member, member.Name, "WithPrevious", Reason);
            }

            var isAlone = field.Optional is { WithPrevious: false } && fields.Count == members.Count - 1;
            if (field is { Type: OmittedNullType, Optional.NullOmitsRest: false } && !isAlone)
            {
                throw new DeclarationException(Errors.AmbiguousNull, member, member.Name);
            }

            fields.Add(field);
        }

        return fields;
    }

    private static Field ParseField(
        IPropertySymbol property, ISymbol member, List<Field> earlier, Compilation compilation)
    {
        var optional = member.FindAttribute("WireOptional");
        var parser = new FieldTypeParser(member, optional ?? member.FindAttribute("WireField"), compilation);
        var ifNull = optional.Named<int>("IfNull");
        var type = property.Type;
        if (ifNull != 0 && type.WithoutNull() is null)
        {
            throw new DeclarationException(Errors.InvalidOption, member, member.Name, "IfNull", "it is not nullable");
        }

        var format = member.FindAttribute("WireCodec") is { } codec ? parser.Codec(codec, type, earlier)
            : optional is not null && ifNull != WriteNil && type.WithoutNull() is { } value
                ? new OmittedNullType(parser.Parse(value), value.IsValueType)
                : parser.Parse(type);
        if (format is CallType && ifNull == WriteNil)
        {
            format = new NilableType(format, type.FullName());
        }

        var field = new Field(property, (member as IParameterSymbol)?.Name, format, null);
        if (optional is null)
        {
            return field;
        }

        var defaultValue = DefaultValues.Of(member, type, compilation);
        if (type.WithoutNull() is not null && defaultValue != $"default({type.FullName()})")
        {
            const string Reason = "a nullable field is null when it is absent";
            throw new DeclarationException(Errors.InvalidOption, member, member.Name, "a default value", Reason);
        }

        return field with
        {
            Optional = new(
                defaultValue,
                DefaultValues.IsSet(type, defaultValue),
                optional.Named<string>("When"),
                optional.Named<bool>("WithPrevious"),
                NullOmitsRest: ifNull == OmitRest),
        };
    }

    private static bool IsUnmarkedProperty(ISymbol member) =>
        member is IPropertySymbol
        && (member.FindAttribute("WireField") ?? member.FindAttribute("WireOptional")) is null;

    private static bool TakesReader(ISymbol member) =>
        member is IMethodSymbol { Parameters.Length: 1 } method && method.Parameters[0].Type.Name == "WireReader";
}
