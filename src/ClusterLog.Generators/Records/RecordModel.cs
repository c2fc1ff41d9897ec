using Microsoft.CodeAnalysis;

namespace ClusterLog.Generators.Records;

/// <summary>A record as an array of fields: the required ones, then the optional ones.</summary>
/// <param name="Exact">Whether unknown trailing fields are rejected instead of skipped.</param>
/// <param name="HasValidate">Whether the record declares <c>Validate(ref WireReader)</c>.</param>
internal sealed record RecordModel(INamedTypeSymbol Symbol, IReadOnlyList<Field> Fields, bool Exact, bool HasValidate)
{
    /// <summary>The fewest values that a valid array has.</summary>
    public int RequiredCount => Fields.Where(static item => item.Optional is null).Sum(static item => item.Type.Width);

    /// <summary>The expression that creates the record from an expression for each field.</summary>
    public string Create(Func<Field, string> valueOf, params string[] initializers)
    {
        var arguments = Fields.Where(static field => field.Parameter is not null)
            .Select(field => $"@{field.Parameter}: {valueOf(field)}");
        var assignments = Fields.Where(static field => field.Parameter is null)
            .Select(field => $"{field.Name} = {valueOf(field)}")
            .Concat(initializers)
            .ToList();
        var initializer = assignments.Count == 0 ? "" : $" {{ {string.Join(", ", assignments)} }}";
        return $"new {Symbol.FullName()}({string.Join(", ", arguments)}){initializer}";
    }
}

/// <summary>One member of a record that is on the wire.</summary>
/// <param name="Parameter">The constructor parameter that sets it; null if an initializer does.</param>
/// <param name="Optional">Null for a required field.</param>
internal sealed record Field(IPropertySymbol Property, string? Parameter, FieldType Type, Optionality? Optional)
{
    public string Name => Property.Name;

    /// <summary>The local variable that holds the field while its record is read.</summary>
    public static string Variable(string name) => $"field{name}";
}

/// <summary>When an optional field is on the wire.</summary>
/// <param name="Default">The expression for its value when it is absent.</param>
/// <param name="IsSet">A test that it differs from the default, with {0} for its value.</param>
/// <param name="When">The boolean property that decides instead whether its group is written.</param>
/// <param name="WithPrevious">Whether it belongs to the group of the field before it.</param>
/// <param name="NullOmitsRest">Whether null omits the later fields too.</param>
internal sealed record Optionality(string Default, string IsSet, string? When, bool WithPrevious, bool NullOmitsRest);
