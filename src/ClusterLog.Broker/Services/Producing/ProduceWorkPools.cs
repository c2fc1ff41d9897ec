using System.Runtime.CompilerServices;
using ClusterLog.Broker.State.Partitions;
using ClusterLog.Raft;

namespace ClusterLog.Broker.Services.Producing;

/// <summary>
/// A fixed number of pools, so that producers rarely share a lock, and memory does not grow with the connections.
/// </summary>
internal sealed class ProduceWorkPools
{
    private const int PoolCount = 64;
    private const int WorksPerPoolMax = 256;

    private readonly Spares<ProduceWork>?[] _pools = new Spares<ProduceWork>?[PoolCount];

    /// <summary>Thread safe. If two callers create the same pool, one of the two is left to the GC.</summary>
    public Spares<ProduceWork> Of(Caller caller) =>
        _pools[(uint)RuntimeHelpers.GetHashCode(caller) % PoolCount] ??= new(WorksPerPoolMax);
}
