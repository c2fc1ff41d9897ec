using ClusterLog.Protocol;
using ClusterLog.Replication.Foundation;

namespace ClusterLog.Broker.State.Metadata;

internal sealed partial class MetadataService
{
    /// <summary>Deletes or retires a topic and waits until this broker knows.</summary>
    /// <exception cref="BrokerException">UnknownTopic, or an error of the proposal.</exception>
    public async Task DeleteTopicAsync(
        string name, TimeSpan timeout, CancellationToken cancellationToken, Guid topicId = default,
        bool retires = false, long expiryVersion = 0)
    {
        var started = _time.GetTimestamp();
        var command = new DeleteTopicCommand(name)
        {
            Guard = TopicGuard.Of(name, topicId),
            Retires = retires,
            ExpiryVersion = expiryVersion,
        };
        var (result, mayBeRepeated) = await _proposer.ProposeAsync(command, timeout, cancellationToken);

        // A try whose answer was lost may have deleted it: then its repetition finds nothing.
        if (result.Error != ErrorCode.UnknownTopic || !mayBeRepeated)
        {
            ThrowUnlessOk(result);
        }

        await WaitUntilKnownAsync(result, $"Topic '{name}' is deleted", Left(timeout, started), cancellationToken);
    }
}
