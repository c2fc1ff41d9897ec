using ClusterLog.Client.Metadata;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Messages;

namespace ClusterLog.Client.Managing;

/// <summary>Finds the topics that a subscription reads.</summary>
internal static class SubscribedTopics
{
    /// <summary>Gets the topic of this name, or the subscription's topics if the name is a pattern.</summary>
    /// <param name="subscription">The subscription's name, or the pattern if it does not exist yet.</param>
    public static async Task<IReadOnlyList<MetadataTopic>> FindAsync(
        ClusterAccess access, string topic, string subscription, CancellationToken cancellationToken)
    {
        if (!TopicName.IsPattern(topic))
        {
            return [await access.Metadata.GetCurrentTopicAsync(topic, cancellationToken).ConfigureAwait(false)];
        }

        var request = new MetadataRequest(null) { Subscription = subscription };
        var response = await access.CallAnyOnceAsync<MetadataRequest, MetadataResponse>(request, cancellationToken)
            .ConfigureAwait(false);
        return response.Topics;
    }
}
