using System.Net;

namespace ClusterLog.Protocol.Tracking;

/// <summary>
/// Limits a listener's connections so that one caller cannot occupy it. While there is room, anyone is admitted. When
/// it is full, a new connection replaces one without a login if there are many of those, or else one of another
/// address that holds more than half of the slots. Thread safe.
/// </summary>
internal sealed class ConnectionSlots(Func<int> limit)
{
    /// <summary>Bounds the search, and how many logged-in connections callers without a login can displace.</summary>
    private const int PendingKeptMax = 256;

    private readonly Lock _gate = new();
    private readonly Dictionary<IPAddress, LinkedList<Slot>> _byAddress = [];

    /// <summary>Oldest first. Connections that have logged in since are removed when a search meets them.</summary>
    private readonly LinkedList<Slot> _pending = new();

    /// <summary>The slots of the last address that held more than half.</summary>
    private LinkedList<Slot> _majority = new();
    private int _count;

    private int Half => (limit() + 1) / 2;

    /// <summary>Null if the connection must be refused. Dispose the result when the connection ends.</summary>
    /// <param name="address">The caller's address.</param>
    /// <param name="hasLogin">Whether the connection has a user, who may be the anonymous one. Must not block.</param>
    /// <param name="evict">Closes the connection. It may be called just after the connection has ended.</param>
    public IDisposable? TryTake(IPAddress? address, Func<bool> hasLogin, Action evict)
    {
        var slot = new Slot(this, CallerNetwork.Of(address), hasLogin, evict);
        Slot? evicted = null;
        lock (_gate)
        {
            if (_count >= limit())
            {
                evicted = FindPending() ?? FindInMajority(slot.Address);
                if (evicted is null)
                {
                    return null;
                }

                Remove(evicted);
            }

            Add(slot);
        }

        evicted?.Evict();
        return slot;
    }

    private Slot? FindPending()
    {
        var kept = Math.Clamp(limit() / 8, 1, PendingKeptMax);
        var oldest = new List<Slot>();
        var node = _pending.First;
        while (node is not null && oldest.Count <= kept)
        {
            var next = node.Next;
            if (node.Value.HasLogin())
            {
                _pending.Remove(node);
            }
            else
            {
                oldest.Add(node.Value);
            }

            node = next;
        }

        if (oldest.Count <= kept)
        {
            return null;
        }

        // Choosing the busiest address keeps a flood from closing another caller's connection during its login.
        return oldest.GroupBy(static slot => slot.Address).MaxBy(static same => same.Count())!.First();
    }

    private Slot? FindInMajority(IPAddress newcomer)
    {
        var newest = _majority.Last?.Value;
        return _majority.Count > Half && !newcomer.Equals(newest!.Address) ? newest : null;
    }

    private void Add(Slot slot)
    {
        if (!_byAddress.TryGetValue(slot.Address, out var same))
        {
            _byAddress[slot.Address] = same = new();
        }

        slot.AddressNode = same.AddLast(slot);
        slot.PendingNode = _pending.AddLast(slot);
        _count++;
        if (same.Count > Half)
        {
            _majority = same;
        }
    }

    private void Remove(Slot slot)
    {
        if (slot.AddressNode?.List is not { } same)
        {
            return;
        }

        same.Remove(slot.AddressNode);
        slot.PendingNode?.List?.Remove(slot.PendingNode);
        _count--;
        if (same.Count == 0)
        {
            _byAddress.Remove(slot.Address);
        }
    }

    private sealed class Slot(ConnectionSlots owner, IPAddress address, Func<bool> hasLogin, Action evict) : IDisposable
    {
        public IPAddress Address => address;

        public LinkedListNode<Slot>? AddressNode { get; set; }

        public LinkedListNode<Slot>? PendingNode { get; set; }

        public bool HasLogin() => hasLogin();

        public void Evict() => evict();

        public void Dispose()
        {
            lock (owner._gate)
            {
                owner.Remove(this);
            }
        }
    }
}
