using System.Diagnostics;
using ClusterLog.Simulation.Worlds;

namespace ClusterLog.Simulation.CommandLine;

/// <summary>Runs many seeds, several side by side, and reports them in their order.</summary>
internal sealed class RunVerb : IVerb
{
    public string Name => "run";

    public string Usage => "--seeds A..B | --fresh N [--jobs N] [--world NAME]: runs those seeds, or N from a random "
        + "start, in their worlds or in one; prints each violation and the totals";

    public int Run(IReadOnlyList<string> arguments)
    {
        var parsed = new Arguments(arguments, "--seeds", "--fresh", "--jobs", "--world");
        var only = parsed.Option("--world") is { } name ? WorldTable.Find(name) : null;
        var jobs = parsed.Number("--jobs", Environment.ProcessorCount);
        var (first, last) = ChooseSeeds(parsed);
        var watch = Stopwatch.StartNew();
        var tallies = WorldTable.All.ToDictionary(static world => world.Name, static one => new WorldTally(one.Name));
        var total = new Statistics();
        var violations = 0;
        Parallelism.Run(
            first,
            last,
            jobs,
            seed => RunWorlds(seed, only is null ? WorldTable.Of(seed) : [only]),
            runs =>
            {
                foreach (var (result, elapsed) in runs)
                {
                    total.Add(result.Statistics);
                    tallies[result.World!].Add(result, elapsed);
                    violations += Report.Violation(result) ? 1 : 0;
                }
            });
        foreach (var world in WorldTable.All.Where(world => tallies[world.Name].Seeds > 0))
        {
            Console.WriteLine(tallies[world.Name]);
        }

        Report.Totals(last - first + 1, violations, total, watch.Elapsed);
        return violations == 0 ? 0 : 1;
    }

    private static (ulong First, ulong Last) ChooseSeeds(Arguments parsed)
    {
        if (parsed.Option("--fresh") is null)
        {
            return parsed.Seeds("--seeds");
        }

        if (parsed.Option("--seeds") is not null)
        {
            throw new UsageException("Give either --seeds or --fresh, not both.");
        }

        var first = (ulong)Random.Shared.NextInt64(1L << 32, 1L << 48);
        var last = first + (ulong)parsed.Number("--fresh", 1) - 1;
        Console.WriteLine($"fresh seeds: --seeds {first}..{last}");
        return (first, last);
    }

    private static List<(SimulationResult Result, TimeSpan Elapsed)> RunWorlds(
        ulong seed, IEnumerable<WorldKind> worlds)
    {
        var runs = new List<(SimulationResult, TimeSpan)>();
        foreach (var world in worlds)
        {
            var startedAt = Stopwatch.GetTimestamp();
            var result = world.Run(seed, text: null);
            runs.Add((result, Stopwatch.GetElapsedTime(startedAt)));
        }

        return runs;
    }
}
