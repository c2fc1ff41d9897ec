using System.Globalization;
using System.Text.Json;
using ClusterLog.Protocol.Schemas;

namespace ClusterLog.Protocol.Text;

/// <summary>How the CLI and the console write and read formats, compatibility levels, modes and references.</summary>
internal static class SchemaWords
{
    public const string ReferenceSyntax = "NAME=SUBJECT or NAME=SUBJECT:VERSION";

    /// <summary>Confluent's name, such as AVRO, BACKWARD_TRANSITIVE or READONLY.</summary>
    public static string Of<T>(T value)
        where T : struct, Enum =>
        JsonNamingPolicy.SnakeCaseUpper.ConvertName(value.ToString())
            .Replace("READ_", "READ", StringComparison.Ordinal);

    public static string[] All<T>()
        where T : struct, Enum => Array.ConvertAll(Enum.GetValues<T>(), Of);

    /// <summary>The value with a name, whatever its case, hyphens and underscores; null if there is none.</summary>
    public static T? Find<T>(string name)
        where T : struct, Enum
    {
        var letters = string.Concat(name.Split('-', '_'));
        return letters.All(char.IsAsciiLetter) && Enum.TryParse<T>(letters, ignoreCase: true, out var value)
            ? value
            : null;
    }

    public static string OfReference(SchemaReference reference) => string.Create(
        CultureInfo.InvariantCulture, $"{reference.Name}={reference.Subject}:{reference.Version}");

    /// <summary>Reads <see cref="ReferenceSyntax"/>; null if the text has another form.</summary>
    public static SchemaReference? FindReference(string text)
    {
        if (text.Split('=', 2) is not [{ Length: > 0 } name, { Length: > 0 } target])
        {
            return null;
        }

        var colon = target.LastIndexOf(':');
        var digits = target.AsSpan(colon + 1);
        return colon > 0 && int.TryParse(digits, NumberStyles.None, CultureInfo.InvariantCulture, out var version)
            ? new(name, target[..colon], version)
            : new(name, target, SubjectVersion.Latest);
    }
}
