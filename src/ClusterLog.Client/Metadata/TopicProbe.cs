using ClusterLog.Protocol;
using ClusterLog.Protocol.Messages;
using ClusterLog.Protocol.Redrives;

namespace ClusterLog.Client.Metadata;

/// <summary>Looks for a topic that mostly does not exist, and that the caller mostly has no rights on.</summary>
internal static class TopicProbe
{
    /// <summary>Whether the topic exists and the caller may describe it.</summary>
    public static async Task<bool> IsVisibleAsync(
        ClusterAccess access, string topic, CancellationToken cancellationToken)
    {
        // Unlike a Metadata request, a watch does not count a hidden topic as a denial in the audit log.
        var request = new WatchMetadataRequest(Source: 0, Since: 0, Topics: [], NewTopics: [topic], MaxWaitMs: 0);
        var response = await access.RetryAsync(
            token => access.CallAnyOnceAsync<WatchMetadataRequest, WatchMetadataResponse>(request, token),
            cancellationToken).ConfigureAwait(false);
        return response.Metadata.Topics.Any(found => found.Name == topic && found.Error == ErrorCode.None);
    }

    /// <summary>Whether a redrive created a topic as the queue of a group. The name alone does not tell.</summary>
    public static async Task<bool> HoldsRedrivenAsync(
        ClusterAccess access, string topic, CancellationToken cancellationToken)
    {
        var described = await access.RetryAsync(
            token => access.CallAnyOnceAsync<DescribeTopicRequest, DescribeTopicResponse>(new(topic), token),
            cancellationToken).ConfigureAwait(false);
        return described.Config.Any(static setting => setting.Key == GroupLetters.QueueSetting);
    }
}
