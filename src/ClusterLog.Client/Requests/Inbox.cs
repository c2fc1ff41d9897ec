using ClusterLog.Client.Metadata;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Messages;

namespace ClusterLog.Client.Requests;

/// <summary>
/// The topic that replies come by unless a request names another. All clients share it, so one that dies leaves nothing behind but
/// replies, and retention deletes those.
/// </summary>
internal static class Inbox
{
    public const string Topic = ReplyNames.SharedTopic;

    private static readonly CreateTopicOptions Options = new()
    {
        Partitions = 3,
        Config = new Dictionary<string, string>
        {
            [TopicSetting.Durability] = "memory",

            // Replies are read as they come. This is for a sender that is cut off, and for a responder whose clock is behind.
            [TopicSetting.RetentionTime] = "10m",
            [TopicSetting.RetentionBytes] = "256MiB",
        },
    };

    /// <summary>Creates the topic where there is none. One that is there keeps its settings.</summary>
    public static async Task EnsureAsync(ClusterAccess access, CancellationToken cancellationToken)
    {
        // Not by the cache, which takes a second of the request's time to believe that a topic is missing.
        var known = await access.CallAnyOnceAsync<MetadataRequest, MetadataResponse>(new MetadataRequest([Topic]), cancellationToken)
            .ConfigureAwait(false);
        if (known.Topics is [{ Error: ErrorCode.None }])
        {
            return;
        }

        try
        {
            await new Admin(access).CreateTopicAsync(Topic, Options, cancellationToken).ConfigureAwait(false);
        }
        catch (ClusterLogException error) when (error.Code == ErrorCode.TopicAlreadyExists)
        {
            // Another client has made it meanwhile, which is as good.
        }
    }
}
