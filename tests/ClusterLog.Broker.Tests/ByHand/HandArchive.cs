using ClusterLog.Broker.State.Keys;
using ClusterLog.Broker.State.MessageIds;
using ClusterLog.Raft;

namespace ClusterLog.Broker.Tests.ByHand;

/// <summary>Has the message ids that memory has no room for, and answers when the broker is turned.</summary>
internal sealed class HandArchive : IMessageIdArchive
{
    private readonly Dictionary<(GroupId, KeyDigest), MessageIdPlace> _places = [];
    private readonly Queue<Action> _answers = [];

    public bool IsFull { get; set; }

    public int Life { get; private set; }

    /// <summary>How often ids were looked for.</summary>
    public int Questions { get; private set; }

    public void Add(GroupId group, IReadOnlyList<(KeyDigest Id, MessageIdPlace Place)> ids, long windowMs)
    {
        foreach (var (id, place) in ids)
        {
            _places[(group, id)] = place;
        }
    }

    public void Find(GroupId group, KeyDigest[] ids, Action<MessageIdPlace?[], int> answer)
    {
        MessageIdPlace?[] places = Array.ConvertAll(ids, id => _places.TryGetValue((group, id), out var place) ? place : (MessageIdPlace?)null);
        var life = Life;
        Questions++;
        _answers.Enqueue(() => answer(places, life));
    }

    /// <summary>Gives the answers that are due; false where there were none.</summary>
    public bool Answer()
    {
        var count = _answers.Count;
        for (var left = count; left > 0; left--)
        {
            _answers.Dequeue()();
        }

        return count > 0;
    }

    public void Lose()
    {
        _places.Clear();
        Life++;
    }
}
