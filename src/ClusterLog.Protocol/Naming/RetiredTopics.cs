namespace ClusterLog.Protocol.Naming;

/// <summary>The names under which deleted topics are kept for their subscriptions.</summary>
internal static class RetiredTopics
{
    /// <summary>Stands between the former name and a number.</summary>
    public const string Marker = "._deleted-";

    public static bool IsName(string topic) => topic.Contains(Marker, StringComparison.Ordinal);
}
