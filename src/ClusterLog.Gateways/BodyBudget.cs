using System.Net;
using ClusterLog.Protocol.Tracking;
using Microsoft.AspNetCore.Http;

namespace ClusterLog.Gateways;

/// <summary>
/// Bounds the bytes that one front end's HTTP requests hold. A reserve of another quarter serves only addresses that
/// hold little, so that one caller's slow requests cannot lock the others out. Thread safe.
/// </summary>
internal sealed class BodyBudget(int bytesMax)
{
    private readonly Lock _gate = new();
    private readonly Dictionary<IPAddress, long> _held = [];
    private long _total;

    /// <summary>Counts bytes until the response is complete. False if there is no room.</summary>
    public bool TryReserve(HttpContext context, int bytes)
    {
        var share = TryReserve(CallerNetwork.Of(context.Connection.RemoteIpAddress), bytes);
        if (share is not null)
        {
            context.Response.RegisterForDispose(share);
        }

        return share is not null;
    }

    /// <summary>Null if there is no room. Dispose the result once.</summary>
    public IDisposable? TryReserve(IPAddress address, int bytes)
    {
        // Something larger than the budget passes when it is alone.
        bytes = Math.Min(bytes, bytesMax);
        var reserve = bytesMax / 4L;
        lock (_gate)
        {
            var holdsLittle = _held.GetValueOrDefault(address) + bytes <= reserve;
            if (_total + bytes > (holdsLittle ? bytesMax + reserve : bytesMax))
            {
                return null;
            }

            Add(address, bytes);
            return new Share(this, address, bytes);
        }
    }

    private void Add(IPAddress address, int bytes)
    {
        _total += bytes;
        _held[address] = _held.GetValueOrDefault(address) + bytes;
        if (_held[address] == 0)
        {
            _held.Remove(address);
        }
    }

    private sealed class Share(BodyBudget owner, IPAddress address, int bytes) : IDisposable
    {
        public void Dispose()
        {
            lock (owner._gate)
            {
                owner.Add(address, -bytes);
            }
        }
    }
}
