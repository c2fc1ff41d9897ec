namespace ClusterLog.Protocol.Schemas;

/// <summary>The subjects of a topic, by Confluent's default naming strategy.</summary>
internal static class TopicSubjects
{
    public const string KeySuffix = "-key";
    public const string ValueSuffix = "-value";

    /// <summary>The topic whose keys or values a subject describes; null if it has another form.</summary>
    public static string? TopicOf(string subject)
    {
        var dash = Math.Max(0, subject.LastIndexOf('-'));
        return subject.AsSpan(dash) is KeySuffix or ValueSuffix && TopicName.IsValid(subject[..dash])
            ? subject[..dash]
            : null;
    }
}
