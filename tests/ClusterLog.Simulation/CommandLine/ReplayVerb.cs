using System.Globalization;
using ClusterLog.Simulation.Plans;
using ClusterLog.Simulation.Shrinking;

namespace ClusterLog.Simulation.CommandLine;

/// <summary>Runs one world of a seed, or a stored plan, with a trace to read where it is asked for.</summary>
internal sealed class ReplayVerb : IVerb
{
    public string Name => "replay";

    public string Usage => "SEED [--world NAME] | PLAN.json [--trace FILE] [--keep PARTS] [--save PLAN.json]: "
        + "runs one world, prints its trace's hash, and writes its trace or its plan";

    public int Run(IReadOnlyList<string> arguments)
    {
        var parsed = new Arguments(arguments, "--trace", "--keep", "--world", "--save");
        using var text = parsed.Option("--trace") is { } path ? new StreamWriter(path) : null;
        var kept = parsed.Option("--keep");
        var (plan, result) = PlanArguments.Run(parsed, kept is null ? text : null);
        if (kept is not null)
        {
            // A world's plan is known only once the world has run.
            var scenario = Scenario.Of(plan);
            plan = scenario.Reduce(plan, scenario.Parse(kept));
            result = PlanRunner.Run(plan, text);
        }

        if (parsed.Option("--save") is { } saved)
        {
            PlanArguments.Save(saved, plan, result);
        }

        var time = (result.Statistics.Microseconds / 1e6).ToString("F1", CultureInfo.InvariantCulture);
        Console.WriteLine(
            $"seed={plan.Seed} hash={result.Hash:x16} steps={result.Statistics.Steps} simulated_seconds={time}");
        return Report.Violation(result, kept, PlanArguments.FindFile(parsed)) ? 1 : 0;
    }
}
