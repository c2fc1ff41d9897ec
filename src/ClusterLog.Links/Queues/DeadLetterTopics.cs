using ClusterLog.Broker.Services;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Links;
using ClusterLog.Replication.Foundation;
using Microsoft.Extensions.Logging;

namespace ClusterLog.Links.Queues;

/// <summary>
/// Creates the dead-letter topics that a link has not copied. That waits for the promotion, because until then the
/// link may still be told to mirror them.
/// </summary>
internal static class DeadLetterTopics
{
    /// <summary>Needs nothing from the source. A failure is logged, because it must not hold up a failover.</summary>
    public static async Task CreateMissingAsync(
        ClientServices services, LinkInfo link, string topic, ILogger logger, CancellationToken cancellationToken)
    {
        var filter = LinkFilter.TopicsOf(link.Definition);
        foreach (var subscription in services.Metadata.Snapshot.Topics.GetValueOrDefault(topic)?.Subscriptions ?? [])
        {
            var (name, group) = (subscription.Settings.DeadLetterTopic, subscription.Settings.ShareGroup);
            if (name.Length == 0
                || services.Metadata.Snapshot.Topics.ContainsKey(name)
                || (!link.IsEnding && filter.Matches(name)))
            {
                continue;
            }

            var create = group.Length > 0
                ? ShareSubscriptions.CreateDeadLetterTopic(name, group, topic)
                : new(name, PartitionCount: 1, ReplicaCount: 0, services.MetadataService.NextChangeId(), []);
            try
            {
                await services.MetadataService.CommitAsync(create, services.AdminTimeout(0), cancellationToken);
            }
            catch (BrokerException error) when (error.Code == ErrorCode.TopicAlreadyExists)
            {
                // Another subscription has the same one.
            }
            catch (BrokerException error)
            {
                logger.DeadLetterTopicNotCreated(link.Name, name, subscription.Name, error.Message);
            }
        }
    }
}
