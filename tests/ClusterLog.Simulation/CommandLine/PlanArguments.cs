using System.Text.Json;
using ClusterLog.Simulation.Plans;
using ClusterLog.Simulation.Worlds;

namespace ClusterLog.Simulation.CommandLine;

/// <summary>What <c>replay</c> and <c>shrink</c> start from: one world of a seed, or a plan file.</summary>
internal static class PlanArguments
{
    /// <summary>The path of the plan file; null if the arguments name a seed.</summary>
    public static string? FindFile(Arguments parsed) =>
        parsed.Values is [var value] && value.EndsWith(PlanFile.Extension, StringComparison.Ordinal) ? value : null;

    /// <summary>Runs all of it once.</summary>
    public static (SimulationPlan Plan, SimulationResult Result) Run(Arguments parsed, TextWriter? text)
    {
        var world = parsed.Option("--world");
        if (FindFile(parsed) is not { } path)
        {
            return PlanRunner.Record(parsed.Seed(), world ?? SimulationPlan.MainWorld, text);
        }

        if (world is not null)
        {
            throw new UsageException("A plan names its own world, so --world does not apply.");
        }

        var plan = Read(path);
        return (plan, PlanRunner.Run(plan, text));
    }

    /// <summary>Writes a plan. One that has no description yet gets its violation as a first draft.</summary>
    public static void Save(string path, SimulationPlan plan, SimulationResult result)
    {
        if (plan.Description.Length == 0 && result.Violation is { } violation)
        {
            plan = plan with { Description = $"{violation.Invariant}: {violation.Message}" };
        }

        File.WriteAllText(path, PlanFile.Format(plan));
    }

    private static SimulationPlan Read(string path)
    {
        try
        {
            return PlanFile.Parse(File.ReadAllText(path));
        }
        catch (Exception error) when (error is JsonException or IOException)
        {
            throw new UsageException($"Cannot read the plan {path}: {error.Message}");
        }
    }
}
