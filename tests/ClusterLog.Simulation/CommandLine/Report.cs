using System.Globalization;
using ClusterLog.Simulation.Worlds;

namespace ClusterLog.Simulation.CommandLine;

/// <summary>What is said of simulations.</summary>
internal static class Report
{
    /// <summary>Prints what broke, and how to see it again; false when nothing did.</summary>
    /// <param name="kept">The parts of the seed's plan that were run; null for all.</param>
    /// <param name="planFile">The plan that was run; null for what the seed draws.</param>
    public static bool Violation(SimulationResult result, string? kept = null, string? planFile = null)
    {
        if (result.Violation is not { } violation)
        {
            return false;
        }

        var time = (violation.Time / 1e6).ToString("F6", CultureInfo.InvariantCulture);
        Console.WriteLine(
            $"seed {result.Seed}: {violation.Invariant} at step {violation.Step}, {time} s: {violation.Message}");
        Console.WriteLine($"  {ReplayCommand(result, kept, planFile)}");
        return true;
    }

    /// <summary>The command that runs the same world again, from the repository's root.</summary>
    public static string ReplayCommand(SimulationResult result, string? kept = null, string? planFile = null)
    {
        var source = planFile ?? result.Seed.ToString(CultureInfo.InvariantCulture);
        var command = "dotnet run -c Release --project tests/ClusterLog.Simulation -- "
            + $"replay {source} --trace seed-{result.Seed}.txt";
        if (kept is not null)
        {
            command += $" --keep {kept}";
        }

        if (planFile is null && result.World is not null)
        {
            command += $" --world {result.World}";
        }

        return command;
    }

    /// <summary>The line at the end of a run.</summary>
    public static void Totals(ulong seeds, int violations, Statistics total, TimeSpan elapsed)
    {
        var hours = (total.Microseconds / 3.6e9).ToString("F1", CultureInfo.InvariantCulture);
        var seconds = elapsed.TotalSeconds.ToString("F1", CultureInfo.InvariantCulture);
        Console.WriteLine(
            $"seeds={seeds} violations={violations} committed={total.Committed} elections={total.Elections} "
            + $"crashes={total.Crashes} corruptions_repaired={total.CorruptionsRepaired} "
            + $"work_done={total.WorkDone} dead_letters={total.DeadLetters} transactions={total.Transactions} "
            + $"simulated_hours={hours} seconds={seconds}");
    }
}
