namespace ClusterLog.Protocol.Redrives;

/// <summary>The message id that makes a repeated copy of a letter a duplicate. Applications do not see it.</summary>
internal static class RedriveMessageId
{
    public const string Prefix = "clusterlog.redrive.";

    /// <summary>The id that an application gave; null if it gave none.</summary>
    public static string? Hide(string? id) =>
        string.IsNullOrEmpty(id) || id.StartsWith(Prefix, StringComparison.Ordinal) ? null : id;
}
