using System.Net;
using ClusterLog.Protocol.Tracking;
using Microsoft.AspNetCore.Connections;

namespace ClusterLog.Broker.Hosting.Sockets;

/// <summary>
/// The connections of one listener. It is full at its configured limit, or at three quarters of the descriptors that
/// the other listeners leave. So eviction starts before <see cref="ConnectionGate"/> refuses everyone. Thread safe.
/// </summary>
internal sealed class ListenerSlots
{
    /// <summary>However low the estimate of free descriptors is. The gate still protects the reserve.</summary>
    private const int SlotsMin = 16;

    private readonly DescriptorBudget _budget = DescriptorBudget.Process;
    private readonly string _listener;
    private readonly string _setting;
    private readonly Func<int> _configured;
    private readonly ConnectionRefusals? _refusals;
    private readonly ConnectionSlots _slots;
    private int _open;

    public ListenerSlots(string listener, string setting, Func<int> configured, ConnectionRefusals? refusals)
    {
        _listener = listener;
        _setting = setting;
        _configured = configured;
        _refusals = refusals;
        _slots = new(() => (int)Math.Min(configured(), DescriptorShare));
    }

    private long DescriptorShare => Math.Max(SlotsMin, ((long)_budget.ConnectionsLeft + _open) * 3 / 4);

    /// <summary>Null if the connection must be refused. Dispose the result once, when the connection ends.</summary>
    public IDisposable? TryTake(ConnectionContext connection, Func<bool> hasLogin)
    {
        var slot = _slots.TryTake((connection.RemoteEndPoint as IPEndPoint)?.Address, hasLogin, () =>
        {
            Report();
            connection.Abort(new ConnectionAbortedException($"The {_listener} listener is full."));
        });
        if (slot is null)
        {
            Report();
            return null;
        }

        Count(1);
        return new CountedSlot(this, slot);
    }

    private void Report()
    {
        if (DescriptorShare < _configured())
        {
            _refusals?.OutOfDescriptors(_listener, _budget.Limit);
        }
        else
        {
            _refusals?.OverLimit(_listener, _setting, _configured());
        }
    }

    private void Count(int change)
    {
        Interlocked.Add(ref _open, change);
        _budget.CountConnections(change);
    }

    private sealed class CountedSlot(ListenerSlots owner, IDisposable slot) : IDisposable
    {
        public void Dispose()
        {
            slot.Dispose();
            owner.Count(-1);
        }
    }
}
