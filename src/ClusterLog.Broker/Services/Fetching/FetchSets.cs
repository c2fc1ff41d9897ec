using System.Runtime.CompilerServices;
using ClusterLog.Broker.Foundation;
using ClusterLog.Protocol.Tracking;

namespace ClusterLog.Broker.Services.Fetching;

/// <summary>The <see cref="FetchSet"/> of each connection of one protocol. Thread safe.</summary>
internal sealed class FetchSets(TimeProvider time)
{
    /// <summary>For all sets. Beyond it, a fetch reads all its partitions each time.</summary>
    private static readonly MemoryShare Budget = new(64 << 20, BytesMin: 8 << 20);

    private readonly ByteBudget _budget = new(Budget.Bytes);
    private readonly ConditionalWeakTable<Caller, FetchSet> _sets = [];

    /// <summary>The connection's set, for one request. Null if it is in use or does not fit.</summary>
    public FetchSet? TryEnter(Caller caller, long bytes)
    {
        if (!_sets.TryGetValue(caller, out var set))
        {
            set = _sets.GetOrAdd(caller, new FetchSet(_budget, time));
            caller.Closed.UnsafeRegister(static state => ((FetchSet)state!).Close(), set);
        }

        return set.TryEnter(bytes) ? set : null;
    }
}
