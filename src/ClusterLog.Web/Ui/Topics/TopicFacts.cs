using ClusterLog.Client;
using ClusterLog.Protocol;
using ClusterLog.Web.Records;
using ClusterLog.Web.Ui.Controls;

namespace ClusterLog.Web.Ui.Topics;

/// <summary>Short descriptions of a topic, or a dash where it is not known.</summary>
internal static class TopicFacts
{
    /// <summary>Counts offsets, so it is an upper bound for a compacted topic.</summary>
    public static string Records(TopicDescription? topic) =>
        topic is not null && TopicReader.SpansOf(topic, null) is var spans && spans.Length == topic.Partitions.Count
            ? (Cleanup(topic).Contains("compact", StringComparison.Ordinal) ? "≤ " : "") + Format.Count(spans.Sum(static span => span.Length))
            : Format.Unknown;

    public static string Cleanup(TopicDescription? topic) =>
        topic?.Config.FirstOrDefault(static one => one.Key == TopicSetting.Cleanup).Value ?? Format.Unknown;

    public static string Retention(TopicDescription? topic) => topic is null ? Format.Unknown : string.Join(
        " or ",
        topic.Config.Where(static one => one is { Key: TopicSetting.RetentionTime or TopicSetting.RetentionBytes, Value: not "-1" })
            .Select(static one => one.Value).DefaultIfEmpty("Unlimited"));
}
