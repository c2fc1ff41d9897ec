using System.Text.Json;

namespace ClusterLog.SchemaRegistry.Wire;

/// <summary>Confluent's names of formats, levels and modes, such as <c>BACKWARD_TRANSITIVE</c>.</summary>
internal static class EnumText
{
    public static string Of<T>(T value)
        where T : struct, Enum => Names<T>.ByValue[value];

    /// <param name="text">In any case.</param>
    /// <param name="field">The field that held it.</param>
    /// <param name="code">The error for any other text.</param>
    public static T Parse<T>(string? text, string field, int code)
        where T : struct, Enum
    {
        foreach (var (value, name) in Names<T>.ByValue)
        {
            if (name.Equals(text, StringComparison.OrdinalIgnoreCase))
            {
                return value;
            }
        }

        // Clients match Confluent's phrases.
        var what = code switch
        {
            RegistryError.InvalidCompatibility => "compatibility level",
            RegistryError.InvalidMode => "mode",
            _ => "schema type",
        };
        throw new RegistryException(
            code, $"Invalid {what}. '{field}' must be one of {string.Join(", ", Names<T>.ByValue.Values)}.");
    }

    private static class Names<T>
        where T : struct, Enum
    {
        // Confluent spells READONLY and READWRITE as one word.
        public static readonly Dictionary<T, string> ByValue = Enum.GetValues<T>().ToDictionary(
            static value => value,
            static value => JsonNamingPolicy.SnakeCaseUpper.ConvertName($"{value}")
                .Replace("READ_", "READ", StringComparison.Ordinal));
    }
}
