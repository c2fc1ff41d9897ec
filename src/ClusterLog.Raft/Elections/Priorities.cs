namespace ClusterLog.Raft.Elections;

/// <summary>
/// Which members are preferred as leaders; 0 for all that nothing was said of. It is the broker that is preferred, whichever
/// incarnation lives there.
/// </summary>
internal sealed class Priorities
{
    // Usually one entry, for which a dictionary would take 200 bytes in every replica.
    private (int Broker, int Priority)[] _values = [];

    /// <summary>True while nobody is preferred to anybody.</summary>
    public bool AreEqual => _values.Length == 0;

    public int Of(ReplicaId replica)
    {
        foreach (var (broker, priority) in _values)
        {
            if (broker == replica.Value)
            {
                return priority;
            }
        }

        return 0;
    }

    /// <summary>Returns false when nothing has changed.</summary>
    public bool Set(ReplicaId replica, int priority)
    {
        if (Of(replica) == priority)
        {
            return false;
        }

        var others = Array.FindAll(_values, value => value.Broker != replica.Value);
        _values = priority == 0 ? others : [.. others, (replica.Value, priority)];
        return true;
    }
}
