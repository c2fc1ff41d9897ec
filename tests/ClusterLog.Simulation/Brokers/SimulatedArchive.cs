using ClusterLog.Broker.State.Keys;
using ClusterLog.Broker.State.MessageIds;
using ClusterLog.Raft;

namespace ClusterLog.Simulation.Brokers;

/// <summary>Has the message ids that a broker's memory has no room for, and answers at once: batches come back behind what has arrived meanwhile.</summary>
internal sealed class SimulatedArchive : IMessageIdArchive
{
    /// <summary>So few that there are always some in the archive.</summary>
    public const int IdsInMemoryMax = 4;

    private readonly Dictionary<(GroupId Group, KeyDigest Id), MessageIdPlace> _places = [];

    /// <inheritdoc/>
    public bool IsFull => false;

    /// <inheritdoc/>
    public int Life => 0;

    /// <inheritdoc/>
    public void Add(GroupId group, IReadOnlyList<(KeyDigest Id, MessageIdPlace Place)> ids, long windowMs)
    {
        foreach (var (id, place) in ids)
        {
            _places[(group, id)] = place;
        }
    }

    /// <inheritdoc/>
    public void Find(GroupId group, KeyDigest[] ids, Action<MessageIdPlace?[], int> answer) => answer(
        Array.ConvertAll(ids, id => _places.TryGetValue((group, id), out var place) ? place : (MessageIdPlace?)null), Life);
}
