using System.Numerics;

namespace ClusterLog.Replication.Peers.Flow;

/// <summary>Tells from regular samples whether a link is saturated. One thread samples, and any may read.</summary>
internal sealed class Saturation
{
    // Five seconds at the default ping interval. The gap between the thresholds keeps the log from flapping.
    private const int Samples = 20;
    private const int BeginsAt = 16;
    private const int EndsAt = 4;

    private uint _history;
    private volatile bool _isSaturated;

    public bool IsSaturated => _isSaturated;

    /// <summary>Returns whether <see cref="IsSaturated"/> has changed.</summary>
    public bool Sample(bool isDataWaiting)
    {
        _history = ((_history << 1) | (isDataWaiting ? 1u : 0u)) & ((1u << Samples) - 1);
        var count = BitOperations.PopCount(_history);
        var hasChanged = _isSaturated ? count <= EndsAt : count >= BeginsAt;
        _isSaturated ^= hasChanged;
        return hasChanged;
    }
}
