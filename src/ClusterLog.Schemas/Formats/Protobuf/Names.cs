using System.Text;

namespace ClusterLog.Schemas.Formats.Protobuf;

/// <summary>The rules for identifiers and full names. Full names have no leading dot.</summary>
internal static class Names
{
    public static bool IsIdentifier(string name) =>
        name.Length > 0 && !char.IsAsciiDigit(name[0]) && name.All(c => char.IsAsciiLetterOrDigit(c) || c == '_');

    /// <summary>Returns the full name of a declaration, after checking its name.</summary>
    public static string Join(string scope, string name)
    {
        if (!IsIdentifier(name))
        {
            throw new SchemaException($"{Show(name)} is not a valid name.");
        }

        var fullName = Qualify(scope, name);
        if (fullName.Length > ProtobufLimits.NameLengthMax
            || fullName.AsSpan().Count('.') >= ProtobufLimits.NamePartsMax)
        {
            throw new SchemaException(
                $"The name {Show(fullName)} has more than {ProtobufLimits.NameLengthMax} characters "
                + $"or {ProtobufLimits.NamePartsMax} parts.");
        }

        return fullName;
    }

    public static string Qualify(string scope, string name) => scope.Length == 0 ? name : $"{scope}.{name}";

    /// <summary>A scope and all that enclose it, from the inside out. The last is empty.</summary>
    public static IEnumerable<string> Scopes(string scope)
    {
        for (; scope.Length > 0; scope = scope[..Math.Max(scope.LastIndexOf('.'), 0)])
        {
            yield return scope;
        }

        yield return "";
    }

    public static string ToJsonName(string name)
    {
        if (!name.Contains('_'))
        {
            return name;
        }

        var result = new StringBuilder(name.Length);
        for (var i = 0; i < name.Length; i++)
        {
            if (name[i] != '_')
            {
                result.Append(i > 0 && name[i - 1] == '_' ? char.ToUpperInvariant(name[i]) : name[i]);
            }
        }

        return result.ToString();
    }

    public static string ToMapEntryName(string fieldName) => ToJsonName("_" + fieldName) + "Entry";

    /// <summary>Quotes a user's text for an error message: shortened, and without control characters.</summary>
    public static string Show(string text) =>
        Literals.Quote(text.Length > 100 ? text[..100] + "..." : text);
}
