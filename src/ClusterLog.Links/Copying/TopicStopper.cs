using ClusterLog.Features.Links;
using ClusterLog.Replication.Foundation;

namespace ClusterLog.Links.Copying;

/// <summary>
/// Records in the metadata that a topic's copy has stopped. It never repeats a failed attempt: the partition finds the
/// cause again, unless an operator has accepted it meanwhile.
/// </summary>
internal sealed class TopicStopper(CopyContext context)
{
    private readonly LinkStore _store = new(context.Services);
    private readonly HashSet<string> _stopping = [];

    /// <summary>Needs the gate.</summary>
    public void Stop(PartitionCopy copy, CopyStop stop, CancellationToken cancellationToken)
    {
        var (name, snapshot) = (copy.Info.Topic, context.Services.Metadata.Snapshot);
        var isPaused = context.Link.IsPaused && context.Partitions.Contains(copy);
        if ((copy.IsCopying || isPaused) && snapshot.ByGroup.ContainsKey(copy.Info.Group) && _stopping.Add(name))
        {
            context.Start(() => StopAsync(name, snapshot.Topics[name].Id, stop, cancellationToken), cancellationToken);
        }
    }

    private async Task StopAsync(string topic, Guid topicId, CopyStop stop, CancellationToken cancellationToken)
    {
        var link = context.Link;
        try
        {
            await _store.StopAsync(link, topic, stop.Reason, stop.Message, topicId, cancellationToken);
            context.Logger.TopicStopped(link.Name, topic, stop.Message);
        }
        catch (BrokerException exception)
        {
            context.Logger.StopFailed(link.Name, topic, exception.Message);
        }
        finally
        {
            lock (context.Gate)
            {
                _stopping.Remove(topic);
            }
        }
    }
}
