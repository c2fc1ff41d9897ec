using ClusterLog.Protocol;
using Grant = ClusterLog.Protocol.Messages.AssignedPartition;

namespace ClusterLog.Client.Groups;

/// <summary>
/// Holds back a member's partitions of grown topics until their keys' earlier records are processed. The member knows
/// that of its own partitions, and goes by the group's commits for the others. Thread safe.
/// </summary>
internal sealed class ParentHolds(Func<TopicPartition, GroupPartition?> find)
{
    private readonly Lock _gate = new();
    private readonly Dictionary<TopicPartition, Grant> _children = [];
    private readonly HashSet<TopicPartition> _behindOwnParent = [];
    private volatile bool _awaitsCoordinator;

    /// <summary>Whether a partition waits for something that only a heartbeat's response can tell.</summary>
    public bool AwaitsCoordinator => _awaitsCoordinator;

    /// <summary>Whether a response can have news for it although the member's epoch is the same.</summary>
    public bool HasChildren
    {
        get
        {
            lock (_gate)
            {
                return _children.Count > 0;
            }
        }
    }

    /// <summary>Takes the parents from a heartbeat's response. A revoked partition keeps those that it had.</summary>
    public void Follow(IReadOnlyList<Grant> assignment)
    {
        lock (_gate)
        {
            foreach (var grant in assignment)
            {
                var id = new TopicPartition(grant.Topic, grant.Partition);
                if (grant.Parents.Count > 0 || _children.ContainsKey(id))
                {
                    _children[id] = grant;
                }
            }

            Update();
        }
    }

    /// <summary>
    /// Whether the partition waits for another one of this member. It is then not handed over yet, because a commit
    /// that is ahead of the processing would let its next owner overtake the parent.
    /// </summary>
    public bool IsBehindOwnParent(TopicPartition id)
    {
        lock (_gate)
        {
            return _behindOwnParent.Contains(id);
        }
    }

    /// <summary>A partition has passed a split offset, or has gone back.</summary>
    public void Update()
    {
        lock (_gate)
        {
            var awaitsCoordinator = false;
            _behindOwnParent.Clear();
            foreach (var (id, grant) in _children)
            {
                if (find(id) is not { } child)
                {
                    _children.Remove(id);
                    continue;
                }

                var awaitsOthers = false;
                foreach (var parent in grant.Parents)
                {
                    if (parent.SplitOffset < 0 || find(new(id.Topic, parent.Partition)) is not { } own)
                    {
                        awaitsOthers |= !parent.IsCommitted;
                    }
                    else if (!own.HasProcessed(parent.SplitOffset))
                    {
                        _behindOwnParent.Add(id);
                    }
                }

                child.Hold(awaitsOthers || _behindOwnParent.Contains(id));
                awaitsCoordinator |= awaitsOthers;
            }

            _awaitsCoordinator = awaitsCoordinator;
        }
    }
}
