using ClusterLog.Client.Metadata;

namespace ClusterLog.Client.Producing;

/// <summary>
/// Binds a set of partition senders to the first topic id seen for a name. Their sequences, and the partitions chosen for their
/// records, are valid for that topic only. Thread safe.
/// </summary>
internal sealed class TopicBinding(string topic, Guid id)
{
    private readonly Lock _gate = new();
    private Guid _id = id;
    private bool _isReplaced;

    /// <summary>The bound id; null for good once a snapshot has shown another topic under the name.</summary>
    public Guid? Observe(ClusterSnapshot snapshot)
    {
        var found = snapshot.FindTopicId(topic);
        lock (_gate)
        {
            _id = _id == Guid.Empty ? found : _id;
            _isReplaced |= TopicIds.Differ(_id, found);
            return _isReplaced ? null : _id;
        }
    }
}
