namespace ClusterLog.Schemas.Formats.Avro;

/// <summary>The name or an alias of a record, enum or fixed type.</summary>
/// <param name="Namespace">Empty for the null namespace.</param>
internal readonly record struct AvroName(string Namespace, string Simple)
{
    /// <summary>The most characters of a full name, field name or symbol.</summary>
    public const int LengthMax = 1_024;

    /// <summary>Splits a full name. A name without a dot is in the enclosing namespace.</summary>
    public static AvroName Parse(string text, string enclosing)
    {
        var dot = text.LastIndexOf('.');
        return dot < 0 ? new(enclosing, text) : new(text[..dot], text[(dot + 1)..]);
    }

    /// <summary>Checks a simple name, field name or symbol. Like Java, it allows letters beyond ASCII.</summary>
    public static string Check(string name)
    {
        if (name.Length is 0 or > LengthMax
            || char.IsDigit(name[0])
            || !name.All(character => character == '_' || char.IsLetterOrDigit(character)))
        {
            throw new SchemaException(
                $"{AvroProblem.Quote(name)} is not a valid name: use 1 to {LengthMax} letters, digits and "
                + "underscores, and do not start with a digit.");
        }

        return name;
    }

    public override string ToString() => Namespace.Length == 0 ? Simple : $"{Namespace}.{Simple}";
}
