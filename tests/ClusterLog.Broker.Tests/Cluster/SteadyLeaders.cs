using ClusterLog.Broker.Hosting.Options;

namespace ClusterLog.Broker.Tests.Cluster;

/// <summary>
/// The election timeout of clusters in tests that are not about elections. With the default, a stall of a busy machine
/// elects new leaders. A broker that a test stops is still replaced within a few ticks, because its connections close.
/// </summary>
internal static class SteadyLeaders
{
    private static readonly TimeSpan ElectionTimeout = TimeSpan.FromSeconds(4);

    /// <summary>Call it after setting the tick interval. A single broker has no rival, and keeps its timeout.</summary>
    public static void Apply(BrokerOptions options)
    {
        if (options.Cluster.Count != 1)
        {
            options.Raft.ElectionTicks = (int)(ElectionTimeout / options.Raft.TickInterval);
        }
    }
}
