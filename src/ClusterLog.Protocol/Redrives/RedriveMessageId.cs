namespace ClusterLog.Protocol.Redrives;

/// <summary>The message id that makes a repeated copy of a letter a duplicate. Applications do not see it.</summary>
internal static class RedriveMessageId
{
    public const string Prefix = "clusterlog.redrive.";

    /// <summary>Starts the id of a copy that was edited or goes to another queue.</summary>
    public const string ChangedPrefix = Prefix + "changed.";

    /// <summary>Whether the id marks a copy that returns unchanged to the topic that accepted its original.</summary>
    public static bool IsOfUnchanged(string? id) => id is not null
        && id.StartsWith(Prefix, StringComparison.Ordinal)
        && !id.StartsWith(ChangedPrefix, StringComparison.Ordinal);

    /// <summary>The id that an application gave; null if it gave none.</summary>
    public static string? Hide(string? id) =>
        string.IsNullOrEmpty(id) || id.StartsWith(Prefix, StringComparison.Ordinal) ? null : id;
}
