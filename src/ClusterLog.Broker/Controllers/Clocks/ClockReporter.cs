using ClusterLog.Protocol.Text;
using ClusterLog.Replication.Foundation.Clocks;
using Microsoft.Extensions.Logging;

namespace ClusterLog.Broker.Controllers.Clocks;

/// <summary>
/// Describes clock problems for the status, and logs when one begins, changes or ends. One writer at a time.
/// </summary>
internal sealed class ClockReporter(ILogger logger)
{
    /// <summary>A shorter time without a majority is normal at a start or in a failover.</summary>
    public const long NoMajorityGraceMs = 60_000;

    private long? _majorityAt;
    private (int SkewSign, bool IsUndecided, bool LacksMajority, bool LacksPeers) _logged;
    private volatile string? _problem;

    /// <summary>Null if there is none.</summary>
    public string? Problem => _problem;

    /// <param name="now">The monotonic clock, in milliseconds.</param>
    /// <param name="hasQuorum">Whether enough clocks were read for a majority to agree.</param>
    public void Report(ClockEstimate estimate, long now, bool hasQuorum)
    {
        _majorityAt = estimate.HasMajority ? now : _majorityAt ?? now;
        var isUndecided = estimate.Skew != 0 && estimate.Trust != ClockTrust.Agreed;
        var lacksMajority = now - _majorityAt >= NoMajorityGraceMs;
        var lacksPeers = !hasQuorum && (isUndecided || lacksMajority);
        var problem = _problem = Describe(estimate.Skew, isUndecided, lacksMajority, lacksPeers);
        var state = (Math.Sign(estimate.Skew), isUndecided, lacksMajority, lacksPeers);
        if (state == _logged)
        {
            return;
        }

        _logged = state;
        if (problem is null)
        {
            logger.ClockRecovered();
        }
        else
        {
            logger.ClockProblem(problem);
        }
    }

    private static string? Describe(long skew, bool isUndecided, bool lacksMajority, bool lacksPeers)
    {
        var cause = lacksPeers ? "too few brokers are reachable to confirm the time" : "no majority of clocks agrees";
        var waiting = $"{cause}, so age limits and expiry may act late";
        if (skew == 0)
        {
            return lacksMajority ? waiting : null;
        }

        var amount = HumanFormat.Duration(TimeSpan.FromMilliseconds(Math.Abs(skew)));
        var text = $"the clock is {amount} {(skew > 0 ? "ahead of" : "behind")}";
        return isUndecided ? $"{text} another broker's; {waiting}, and leases and delays may be refused"
            : lacksMajority ? $"{text} the cluster time, which is used instead; {waiting}"
            : $"{text} the cluster time, which is used instead";
    }
}
