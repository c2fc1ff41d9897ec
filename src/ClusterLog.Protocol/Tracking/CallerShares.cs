using System.Net;
using ClusterLog.Protocol.Security;

namespace ClusterLog.Protocol.Tracking;

/// <summary>Counts how many bytes of a budget each caller holds. Thread safe.</summary>
internal sealed class CallerShares
{
    private readonly Lock _gate = new();
    private readonly Dictionary<string, long> _held = [];

    /// <summary>A caller is a user, or without a login, an address.</summary>
    public static string OwnerOf(string? user, IPAddress? address) =>
        user is null or SecurityNames.Anonymous ? $"{CallerNetwork.Of(address)}" : $"User:{user}";

    public long HeldBy(string owner)
    {
        lock (_gate)
        {
            return _held.GetValueOrDefault(owner);
        }
    }

    /// <summary>A negative number gives bytes back.</summary>
    public void Add(string owner, long bytes)
    {
        lock (_gate)
        {
            _held.Remove(owner, out var held);
            if (held + bytes != 0)
            {
                _held.Add(owner, held + bytes);
            }
        }
    }

    /// <summary>
    /// The caller that holds the most, if all others together hold less than a quarter of the budget. Those others are
    /// admitted even while the budget is full, so one caller can use all of it and still cannot lock them out.
    /// </summary>
    public string? FindDominant(long bytesMax)
    {
        lock (_gate)
        {
            if (_held.Count == 0)
            {
                return null;
            }

            var largest = _held.MaxBy(static one => one.Value);
            return _held.Values.Sum() - largest.Value < bytesMax / 4 ? largest.Key : null;
        }
    }

    /// <summary>Whether a caller is admitted although the budget is full. See <see cref="FindDominant"/>.</summary>
    public bool HasReserveFor(string owner, long bytesMax) => FindDominant(bytesMax) is { } other && other != owner;
}
