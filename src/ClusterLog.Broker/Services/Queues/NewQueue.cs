using ClusterLog.Broker.State.Metadata;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Catalog;
using ClusterLog.Protocol.Redrives;
using ClusterLog.Replication.Foundation;
using ClusterLog.Replication.Foundation.Features;

namespace ClusterLog.Broker.Services.Queues;

/// <summary>A queue that a caller asks for.</summary>
/// <param name="OwnerTimeoutMs">0 unless the queue is temporary.</param>
internal sealed record NewQueue(
    string Name,
    long CreationId,
    int Partitions,
    int Replicas,
    IReadOnlyList<KeyValuePair<string, string>> TopicConfig,
    IReadOnlyList<KeyValuePair<string, string>> Settings,
    IReadOnlyList<CatalogChange> Changes,
    int OwnerTimeoutMs)
{
    /// <inheritdoc cref="Attachment.Session"/>
    public long OwnerSession { get; init; }

    /// <inheritdoc cref="TopicConfig.HoldsRedriven"/>
    public bool HoldsRedriven { get; init; }

    /// <summary>Refuses the queue of a group's redrive if it would take over a user's topic.</summary>
    public void RequireNameForRedrive(ClientServices services)
    {
        FeatureGate.Require(FeatureLevel.ExactGrowth, "redriving a group's dead letters", services.Metadata);
        if (!Name.EndsWith(GroupLetters.QueueSuffix, StringComparison.Ordinal))
        {
            throw new BrokerException(
                ErrorCode.InvalidArgument, $"The queue of a redrive must end in '{GroupLetters.QueueSuffix}'.");
        }

        if (services.Metadata.Snapshot.Topics.GetValueOrDefault(Name) is { Config.HoldsRedriven: false })
        {
            throw new BrokerException(
                ErrorCode.TopicAlreadyExists,
                $"The group's dead letters cannot be redriven: their queue needs the name of topic '{Name}'.");
        }
    }
}
