using ClusterLog.Broker.Foundation.Options;
using ClusterLog.Broker.Services;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Security;
using ClusterLog.Replication.Foundation;
using ClusterLog.Replication.Foundation.Features;

namespace ClusterLog.Features.Links;

/// <summary>Demotes topics and undoes that, for an operator or for another cluster's link.</summary>
internal sealed class DemotionService(ClientServices services)
{
    private const int ReasonLengthMax = 500;

    /// <summary>Whether the caller could demote the topic. A denial is not audited.</summary>
    public static bool Allows(ServiceRequest request, string topic) =>
        request.Services.Metadata.Snapshot.FeatureLevel >= FeatureLevel.Failover
        && (request.Access.Mode != AuthorizationMode.Enforce
            || request.Access.Allows(AclResourceType.Topic, topic, AclOperation.Alter));

    /// <param name="reason">Empty to undo a demotion.</param>
    public async Task SetAsync(ServiceRequest request, string topic, Guid topicId, string reason, int timeoutMs)
    {
        request.Access.Topic(topic, AclOperation.Alter);

        // The reason becomes part of every protocol's errors, some of which end at a line break.
        if (reason.Length > ReasonLengthMax || reason.Any(char.IsControl))
        {
            throw new BrokerException(
                ErrorCode.InvalidArgument,
                $"The reason can have at most {ReasonLengthMax} characters, and no control characters.");
        }

        request.AuditChange($"topic:{topic}", reason.Length > 0 ? $"demote the topic: {reason}" : "undo the demotion");
        var command = new DemoteTopicCommand(topic, reason, services.Clock.LatestMs)
        {
            Guard = TopicGuard.Of(topic, topicId),
        };
        var closed = request.Caller.Closed;
        var result = await services.MetadataService.CommitAsync(command, services.AdminTimeout(timeoutMs), closed);

        // The partitions' leaders may be on other brokers.
        await services.CatalogPeers.SyncAsync(result.Index, closed);
    }
}
