using ClusterLog.Chaos.Scenarios;
using ClusterLog.Chaos.Schedules;

namespace ClusterLog.Chaos.CommandLine;

/// <summary>What <c>run</c> is to do.</summary>
/// <param name="Schedule">What is to go wrong.</param>
/// <param name="Report">The folder for all that is seen.</param>
/// <param name="Rate">Records a second.</param>
/// <param name="PortBase">The first port; each broker has ten.</param>
internal sealed record RunSettings(Schedule Schedule, string Report, int Rate, int PortBase)
{
    /// <summary>Replaces the schedule's storms.</summary>
    public Scenario? Scenario { get; init; }

    public int Rounds { get; init; }

    /// <summary>Of a scenario that has no rounds.</summary>
    public TimeSpan Duration { get; init; }

    public bool HasLargeMessages { get; init; }

    public bool HasKinesis { get; init; }

    public bool AutoBalances { get; init; }

    public bool HasPubSub { get; init; }

    public bool HasKafka { get; init; }

    public bool HasRedis { get; init; }

    public bool HasGateways { get; init; }

    public bool IsTransfers { get; init; }

    public bool IsSecure { get; init; }
}
