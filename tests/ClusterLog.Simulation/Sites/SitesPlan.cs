using ClusterLog.Simulation.Worlds;

namespace ClusterLog.Simulation.Sites;

/// <summary>What a seed draws for the <see cref="FailoverScript"/>.</summary>
/// <param name="Duration">How long the faults last, in microseconds.</param>
/// <param name="IsFirstCopySlow">Whether the output topic's backlog takes the link well over a minute.</param>
/// <param name="RollsBack">Whether the source is put back to an earlier copy of its disks.</param>
/// <param name="Settles">Whether the failover waits until every mirror has caught up or stopped.</param>
/// <param name="DeletesAcked">Whether the queue's topic has <c>cleanup=acked</c>.</param>
internal sealed record SitesPlan(
    long Duration, bool IsFirstCopySlow, bool RollsBack, bool Settles, bool DeletesAcked, bool FencesSource)
{
    /// <summary>The clients' longest pause. A long world has about as many records as a short one.</summary>
    public int PauseMsMax => IsFirstCopySlow ? 6_000 : 1_500;

    public static SitesPlan Draw(ulong seed)
    {
        var random = SimulatedRandom.For(seed, (ulong)RandomStream.Limits);
        var isSlow = seed % 5 == 0;
        var seconds = isSlow ? random.Between(80, 120) : random.Between(15, 45);
        return new(
            seconds * WorldSettings.Second,
            isSlow,
            RollsBack: seed % 2 == 0,
            Settles: seed % 3 == 0,
            DeletesAcked: random.Chance(600),
            FencesSource: random.Chance(500));
    }
}
