using ClusterLog.Client;
using ClusterLog.Client.Managing;
using ClusterLog.Protocol;
using ClusterLog.Web.Ui.Controls;

namespace ClusterLog.Web.Ui.Topics;

/// <summary>Short descriptions of a topic, or a dash where it is not known.</summary>
internal static class TopicFacts
{
    public static long? CountRecords(TopicDescription topic) =>
        TopicMeter.Total(topic.Partitions, static one => one.Records);

    /// <summary>Records that compaction has removed still count, so that is an upper bound.</summary>
    public static string Records(long? count, TopicDescription? topic) =>
        (count > 0 && Cleanup(topic).Contains("compact", StringComparison.Ordinal) ? "≤ " : "") + Format.Count(count);

    public static string Cleanup(TopicDescription? topic) =>
        topic?.Config.FirstOrDefault(static one => one.Key == TopicSetting.Cleanup).Value ?? Format.Unknown;

    public static string Retention(TopicDescription? topic) => topic is null ? Format.Unknown : string.Join(
        " or ",
        topic.Config.Where(static one => one is { Key: TopicSetting.RetentionTime or TopicSetting.RetentionBytes, Value: not "-1" })
            .Select(static one => one.Value).DefaultIfEmpty("Unlimited"));

    /// <summary>Whether a mirror's setting is this cluster's own. The others follow the source.</summary>
    public static bool IsLocalSetting(string name) => name is TopicSetting.RemoteStorage or "min.insync.replicas"
        || name.StartsWith("local.retention.", StringComparison.Ordinal);
}
