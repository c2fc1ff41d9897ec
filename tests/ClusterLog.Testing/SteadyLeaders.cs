namespace ClusterLog.Testing;

/// <summary>
/// The election timeout of clusters in tests that are not about elections. With the default, a stall of a busy machine
/// elects new leaders, and a lease that is granted but not answered then hides its records until it ends. A broker that
/// a test stops is still replaced within a few ticks, because its connections close.
/// </summary>
public static class SteadyLeaders
{
    private static readonly TimeSpan ElectionTimeout = TimeSpan.FromSeconds(4);

    public static int ElectionTicks(TimeSpan tickInterval) => (int)(ElectionTimeout / tickInterval);
}
