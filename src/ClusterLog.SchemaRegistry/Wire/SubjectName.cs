namespace ClusterLog.SchemaRegistry.Wire;

/// <summary>
/// Confluent qualifies a subject with a context, as in <c>:.context:subject</c>. There is only the default context
/// here, so any other qualifier is a part of the subject's name.
/// </summary>
internal static class SubjectName
{
    public const string DefaultContext = ".";

    private const string DefaultQualifier = $":{DefaultContext}:";
    private const string AnyQualifier = ":*:";

    public static string Parse(string text) => Remove(DefaultQualifier, text);

    public static string ParsePrefix(string text) => Parse(Remove(AnyQualifier, text));

    /// <summary>Null for the whole registry.</summary>
    public static string? ParseScope(string? text) => text switch
    {
        null or DefaultQualifier => null,

        // The subjects of such a context would not inherit the setting.
        [':', '.', .. var context, ':'] when !context.Contains(':', StringComparison.Ordinal) =>
            throw new RegistryException(
                RegistryError.InvalidSubject, "Contexts are not supported. Configure each subject, or the registry."),
        _ => Parse(text),
    };

    private static string Remove(string qualifier, string text) =>
        text.StartsWith(qualifier, StringComparison.Ordinal) ? text[qualifier.Length..] : text;
}
