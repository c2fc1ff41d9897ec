using System.Collections.Frozen;

namespace ClusterLog.Replication.Peers;

/// <content>The links follow the cluster's members.</content>
internal sealed partial class PeerMesh
{
    /// <summary>Who belongs to the cluster, as last told.</summary>
    public PeerMembership Membership => _membership;

    /// <summary>
    /// Has links to these members, and dials them there, from now on. The link to one that has left is let go some time
    /// after. Any thread; whoever tells the newest must be the last.
    /// </summary>
    public void Follow(PeerMembership membership)
    {
        lock (_linksLock)
        {
            if (_stopping.IsCancellationRequested)
            {
                return;
            }

            _membership = membership with { FeatureLevelNext = _membership.FeatureLevelNext };
            var now = _context.Time.GetTimestamp();
            var links = _links.ById.ToDictionary();
            foreach (var (id, registered) in membership.Members)
            {
                if (id == _options.BrokerId)
                {
                    continue;
                }

                var address = _options.Overrides.FirstOrDefault(one => one.BrokerId == id) ?? registered;
                if (!links.TryGetValue(id, out var link))
                {
                    links.Add(id, link = new PeerLink(address, Counters));
                    StartDialing(link);
                }
                else if (link.Address != address)
                {
                    link.Address = address;
                }
            }

            foreach (var (id, link) in links)
            {
                link.SetMember(membership.Members.ContainsKey(id), now);
            }

            if (links.Count != _links.ById.Count)
            {
                _links = Links.Of(links.Values);
            }
        }

        CutUnfit();
    }

    private PeerHello HelloTo(PeerLink link)
    {
        var hello = PeerHello.Of(_options, _membership);
        return hello with { Proof = _options.Admission?.Prove(hello, link.Peer.Value) };
    }

    private void StartDialing(PeerLink link)
    {
        if (_isStarted)
        {
            var random = new Random(_random.Next());
            _loops.RemoveAll(static loop => loop.IsCompleted);
            _loops.Add(Task.Run(() => RunDialingAsync(link, random)));
        }
    }

    /// <summary>
    /// Tells brokers that left some time ago so, should they not know by then, and lets go of the links to them after as long again.
    /// </summary>
    private void LetGo()
    {
        PeerLink[] gone;
        lock (_linksLock)
        {
            foreach (var link in _links.List.Where(link => link.HasLeftFor(_options.FarewellTime, _context.Time)))
            {
                link.Dismiss(PeerHello.RemovedFrom(_options.ClusterName, link.Peer.Value), _context.Time.GetTimestamp());
            }

            gone = [.. _links.List.Where(link => link.WasDismissedFor(_options.FarewellTime, _context.Time))];
            if (gone.Length == 0)
            {
                return;
            }

            _links = Links.Of(_links.List.Except(gone));
        }

        foreach (var link in gone)
        {
            link.Left.Cancel();
            link.Current?.Abort("the peer left the cluster");
        }
    }

    /// <summary>The links, by id and in the order of the ids.</summary>
    private sealed record Links(FrozenDictionary<int, PeerLink> ById, PeerLink[] List)
    {
        public static readonly Links None = Of([]);

        public static Links Of(IEnumerable<PeerLink> links)
        {
            PeerLink[] list = [.. links.OrderBy(static link => link.Peer.Value)];
            return new Links(list.ToFrozenDictionary(static link => link.Peer.Value), list);
        }
    }
}
