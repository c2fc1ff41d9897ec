using System.Globalization;
using ClusterLog.Chaos.Workloads;

namespace ClusterLog.Chaos.Nemeses;

/// <summary>
/// One broker's wall clock jumps by more than the workloads' retention, and back. A broker that believes it deletes
/// records, which the history checks report as lost.
/// </summary>
internal static class ClockFaults
{
    private const int DaysMax = 40;

    public static Task JumpAheadAsync(Strike strike) => JumpAsync(strike, direction: 1);

    public static Task JumpBackAsync(Strike strike) => JumpAsync(strike, direction: -1);

    private static async Task JumpAsync(Strike strike, int direction)
    {
        var days = direction * strike.Random.Next(Load.RetentionDays + 1, DaysMax + 1);
        using var jump = strike.Cluster[strike.Broker].Clock.Impose(days.ToString(CultureInfo.InvariantCulture));
        strike.Began($"broker {strike.Broker} by {Math.Abs(days)} days");
        await strike.LastAsync();
    }
}
