using System.Collections.Concurrent;
using ClusterLog.Raft;
using ClusterLog.Storage.Foundation;
using Microsoft.Extensions.Logging;

namespace ClusterLog.Broker.State.Metadata;

/// <summary>Names Raft groups in the messages of the layers that know only their ids. Thread safe.</summary>
internal sealed class PartitionNames
{
    // Storage recovers before the metadata is read, so its first messages can name only directories.
    private readonly ConcurrentDictionary<GroupId, bool> _unnamed = new();
    private volatile MetadataSnapshot _current = MetadataSnapshot.Empty;

    // Replicas are removed after their topic, and that is logged too.
    private volatile MetadataSnapshot _beforeDeletion = MetadataSnapshot.Empty;

    /// <summary>Names a group by the given metadata, or by its directory if it is not listed there.</summary>
    public static string Of(GroupId group, MetadataSnapshot metadata) =>
        metadata.ByGroup.TryGetValue(group, out var partition) ? $"{partition}" : GroupNames.ByDirectory(group);

    /// <summary>Names a group that has data on this broker.</summary>
    public string Of(GroupId group)
    {
        var current = _current;
        if (group.CompareTo(current.NextGroupId) >= 0)
        {
            _unnamed[group] = true;
        }

        return Of(group, current.ByGroup.ContainsKey(group) ? current : _beforeDeletion);
    }

    /// <summary>Takes each new snapshot, and logs the names that earlier messages lacked. Single caller.</summary>
    public void OnSnapshot(MetadataSnapshot snapshot, ILogger logger)
    {
        if (snapshot.ByGroup.Count < _current.ByGroup.Count)
        {
            _beforeDeletion = _current;
        }

        _current = snapshot;
        foreach (var (group, _) in _unnamed)
        {
            if (group.CompareTo(snapshot.NextGroupId) < 0
                && _unnamed.TryRemove(group, out _)
                && snapshot.ByGroup.TryGetValue(group, out var partition))
            {
                MetadataLog.PartitionNamed(logger, group, partition.ToString());
            }
        }
    }
}
