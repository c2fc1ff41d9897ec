using ClusterLog.Protocol;
using ClusterLog.Replication.Foundation;

namespace ClusterLog.Broker.State.Metadata;

/// <content>Topics of the brokers' own.</content>
internal sealed partial class MetadataService
{
    /// <summary>
    /// Makes a topic of the brokers' own, unless it is there, and waits until this broker knows. Two brokers may do so at once, and
    /// a request whose answer was lost be repeated: the first one counts.
    /// </summary>
    /// <exception cref="BrokerException">
    /// FeatureLevelTooLow: a broker runs an earlier version; TopicAlreadyExists: a client had the name before it was the brokers'; or
    /// what <see cref="MetadataProposer.ProposeAsync"/> throws.
    /// </exception>
    public async Task<TopicInfo> MakeInternalTopicAsync(
        string name, int partitions, TimeSpan timeout, CancellationToken cancellationToken)
    {
        var started = _time.GetTimestamp();
        var command = new CreateTopicCommand(name, partitions, ReplicaCount: 0, InternalTopics.CreationId, []);
        var (result, _) = await _proposer.ProposeAsync(command, timeout, cancellationToken);
        if (result.Error == ErrorCode.TopicAlreadyExists)
        {
            throw new BrokerException(
                result.Error,
                $"The internal topic '{name}' cannot be created, because a client created a topic with that name "
                + "before it was reserved. Delete that topic and retry.");
        }

        ThrowUnlessOk(result);
        await WaitUntilKnownAsync(result, $"Topic '{name}' is created", Left(timeout, started), cancellationToken);
        return _group.Snapshot.Topics[name];
    }
}
