using ClusterLog.Broker.State.Metadata;
using ClusterLog.Raft;
using ClusterLog.Replication.Foundation;
using ClusterLog.Replication.Peers;

namespace ClusterLog.Broker.Hosting.Joining;

/// <summary>
/// Members that peers have told of whose metadata is newer than this broker's: kept until its own is as new as that, and
/// says the same or more. They only ever add to what it says: nobody is taken away, and whoever its own metadata has as
/// removed does not come back by hearsay. Not thread safe.
/// </summary>
/// <param name="broker">This broker, which needs nobody's word on where it is.</param>
internal sealed class FoundMembers(int broker)
{
    private readonly Dictionary<int, (PeerAddress Address, LogIndex AsOf)> _found = [];

    /// <summary>Notes what a peer tells; gives what is news to this broker.</summary>
    /// <param name="told">What the peer tells.</param>
    /// <param name="own">This broker's metadata.</param>
    /// <param name="membership">Whom it has links to, and where.</param>
    public IReadOnlyList<PeerAddress> Take(KnownMembers told, MetadataSnapshot own, PeerMembership membership)
    {
        var isOfThisCluster = membership.ClusterId == 0 || told.ClusterId == membership.ClusterId;
        if (told.Version <= own.Version || !isOfThisCluster)
        {
            return [];
        }

        var news = new List<PeerAddress>();
        foreach (var member in told.Members)
        {
            var isOlder = _found.TryGetValue(member.BrokerId, out var before) && before.AsOf >= told.Version;
            if (member.BrokerId == broker || isOlder || IsOut(member.BrokerId, own))
            {
                continue;
            }

            _found[member.BrokerId] = (member, told.Version);
            if (membership.Members.GetValueOrDefault(member.BrokerId) != member)
            {
                news.Add(member);
            }
        }

        return news;
    }

    /// <summary>Adds to the members that this broker's metadata names those found that it cannot know of yet, and forgets the rest.</summary>
    public void AddTo(Dictionary<int, PeerAddress> members, MetadataSnapshot own)
    {
        foreach (var (id, (address, asOf)) in _found.ToArray())
        {
            if (asOf <= own.Version)
            {
                _found.Remove(id);
            }
            else if (!IsOut(id, own))
            {
                members[id] = address;
            }
        }
    }

    /// <summary>One that has joined again after it was removed is in.</summary>
    private static bool IsOut(int member, MetadataSnapshot own) =>
        own.Removed.ContainsKey(member) && !own.Brokers.ContainsKey(member);
}
