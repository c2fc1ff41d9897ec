using ClusterLog.Chaos.Brokers;
using ClusterLog.Chaos.Nemeses;
using ClusterLog.Chaos.Runs;

namespace ClusterLog.Chaos.Schedules;

/// <summary>Makes the faults of a schedule at their times, and after each storm waits until the cluster has recovered.</summary>
internal sealed class ScheduleRun(
    Cluster cluster, Schedule schedule, FaultLog faults, RunClock clock, TimeProvider time, Action<string> say)
{
    /// <summary>
    /// How long a cluster may take to be whole again once nothing is wrong any more. Much longer than it should: what goes on for
    /// longer does not come to an end by itself.
    /// </summary>
    private static readonly TimeSpan RecoveryMax = TimeSpan.FromMinutes(3);

    /// <summary>Runs all storms. When it returns, everything is healed.</summary>
    /// <returns>What did not recover, and the checks of nemeses that failed, in words.</returns>
    public async Task<IReadOnlyList<string>> RunAsync(CancellationToken cancellationToken)
    {
        var complaints = new List<string>();
        await CalmAsync(cancellationToken);
        for (var storm = 0; storm < schedule.Storms; storm++)
        {
            say($"storm {storm + 1} of {schedule.Storms}");
            var planned = schedule.Faults.Where(fault => fault.Storm == storm);
            var failures = await Task.WhenAll(planned.Select(fault => StrikeAsync(fault, cancellationToken)));
            complaints.AddRange(failures.OfType<string>());
            var healed = time.GetTimestamp();
            if (await cluster.WaitUntilWellAsync(RecoveryMax, cancellationToken) is { } complaint)
            {
                complaints.Add($"{RecoveryMax.TotalMinutes} minutes after storm {storm + 1}, {complaint}");
                say($"NOT recovered: {complaint}");
                break;
            }

            say($"all is well again after {time.GetElapsedTime(healed).TotalSeconds:F1} s");
            await CalmAsync(cancellationToken);
        }

        return complaints;
    }

    private Task CalmAsync(CancellationToken cancellationToken) =>
        Task.Delay(TimeSpan.FromMilliseconds(schedule.CalmMs), time, cancellationToken);

    /// <returns>Null, or which check of the nemesis failed.</returns>
    private async Task<string?> StrikeAsync(PlannedFault planned, CancellationToken cancellationToken)
    {
        await Task.Delay(TimeSpan.FromMilliseconds(planned.AtMs), time, cancellationToken);
        var nemesis = NemesisTable.All.Single(each => each.Name == planned.Nemesis);
        (string Target, long From)? began = null;
        void Begin(string target)
        {
            began = (target, clock.Now);
            say($"  {nemesis.Name}: {target}, for {planned.LastsMs / 1000.0:F1} s");
        }

        try
        {
            await nemesis.StrikeAsync(new Strike(cluster, planned, time, Begin, cancellationToken)
            {
                Say = text => say($"  {nemesis.Name}: {text}"),
            });
            return null;
        }
        catch (FaultCheckException failure)
        {
            say($"  {nemesis.Name} FAILED: {failure.Message}");
            return $"{nemesis.Name} in storm {planned.Storm + 1}: {failure.Message}";
        }
        finally
        {
            if (began is { } fault)
            {
                faults.Add(new FaultSpan(nemesis.Name, fault.Target, fault.From, clock.Now));
            }
        }
    }
}
