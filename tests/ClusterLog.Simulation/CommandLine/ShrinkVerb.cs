using ClusterLog.Simulation.Plans;
using ClusterLog.Simulation.Shrinking;

namespace ClusterLog.Simulation.CommandLine;

/// <summary>Finds a small part of a failing plan that breaks the same invariant.</summary>
internal sealed class ShrinkVerb : IVerb
{
    private const int RunsMax = 2000;

    public string Name => "shrink";

    public string Usage => "SEED [--world NAME] | PLAN.json [--runs N] [--save PLAN.json]: "
        + "leaves out faults, clients and changes as long as the same invariant breaks";

    public int Run(IReadOnlyList<string> arguments)
    {
        var parsed = new Arguments(arguments, "--runs", "--world", "--save");
        var runsMax = parsed.Number("--runs", RunsMax);
        var (plan, whole) = PlanArguments.Run(parsed, text: null);
        if (whole.Violation is not { } violation)
        {
            Console.WriteLine($"seed {plan.Seed} breaks no invariant in world {plan.World}");
            return 0;
        }

        var scenario = Scenario.Of(plan);
        var shrinker = new Shrinker<ScenarioPart>(
            kept => PlanRunner.Run(scenario.Reduce(plan, kept), null).Violation?.Invariant == violation.Invariant,
            runsMax);
        var kept = shrinker.Shrink(scenario.All);
        var shrunk = scenario.Reduce(plan, kept);
        var result = PlanRunner.Run(shrunk, null);
        Console.WriteLine($"{kept.Count} of {scenario.All.Count} parts are left after {shrinker.Runs} runs:");
        foreach (var part in kept)
        {
            Console.WriteLine($"  {scenario.Describe(part)}");
        }

        if (parsed.Option("--save") is { } saved)
        {
            PlanArguments.Save(saved, shrunk, result);
            Report.Violation(result, planFile: saved);
        }
        else
        {
            Report.Violation(result, Scenario.Format(kept), PlanArguments.FindFile(parsed));
        }

        return 1;
    }
}
