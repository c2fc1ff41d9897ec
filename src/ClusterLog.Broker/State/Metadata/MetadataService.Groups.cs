using ClusterLog.Broker.Foundation;
using ClusterLog.Protocol;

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
                $"The brokers need a topic '{name}' of their own, and a client has made one of that name before it was theirs: once that "
                + "is deleted, this works.");
        }

        ThrowUnlessOk(result);
        await WaitUntilKnownAsync(result, $"Topic '{name}' is made", Left(timeout, started), cancellationToken);
        return _group.Snapshot.Topics[name];
    }
}
