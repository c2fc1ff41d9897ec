using ClusterLog.Chaos.Swarm.Drawing;

namespace ClusterLog.Chaos.Swarm.Running;

/// <summary>Runs situations, some at a time, and keeps the folders of those that fail.</summary>
/// <param name="common">Its folder gets a subfolder for each run, and the report on pairs.</param>
internal sealed class Campaign(SwarmSettings common, TimeProvider time, TextWriter output)
{
    private readonly PairCoverage _coverage = new();
    private readonly Lock _gate = new();
    private int _started;
    private int _runs;
    private int _failures;
    private TimeSpan _runTime;

    public int AtOnce { get; init; } = 1;

    /// <summary>Whether a failing situation is run again with fewer choices.</summary>
    public bool Shrinks { get; init; }

    /// <returns>Whether all were clean.</returns>
    public async Task<bool> RunAsync(IEnumerable<Situation> situations, CancellationToken cancellationToken)
    {
        Directory.CreateDirectory(common.Folder);
        using var next = situations.GetEnumerator();
        await Task.WhenAll(Enumerable.Range(0, AtOnce).Select(async slot =>
        {
            var settings = common with { PortBase = common.PortBase + (slot * SwarmSettings.Ports) };
            while (Take(next) is { } situation)
            {
                var name = $"{Interlocked.Increment(ref _started)}-seed-{situation.Seed}";
                var result = await RunAsync(situation, settings, name, cancellationToken);
                Count(result);
                if (Shrinks && !result.IsClean)
                {
                    await ShrinkAsync(result, settings, cancellationToken);
                }
            }
        }));
        await output.WriteLineAsync($"{_coverage.Summarize()}: {Path.Combine(common.Folder, "pairs.txt")}");
        await output.WriteLineAsync(
            $"{_runs - _failures} of {_runs} runs were clean, in {_runTime.TotalMinutes:F1} minutes");
        return _failures == 0;
    }

    private Situation? Take(IEnumerator<Situation> next)
    {
        lock (_gate)
        {
            return next.MoveNext() ? next.Current : null;
        }
    }

    private async Task<SwarmResult> RunAsync(
        Situation situation, SwarmSettings settings, string name, CancellationToken cancellationToken)
    {
        var folder = Path.Combine(common.Folder, name);
        var result = await new SwarmRun(situation, settings with { Folder = folder }, time).RunAsync(cancellationToken);
        if (result.IsClean)
        {
            File.Move(result.Settings.TimelineFile, Path.Combine(common.Folder, $"{name}.txt"));
            Directory.Delete(folder, recursive: true);
        }
        else
        {
            await File.WriteAllTextAsync(Path.Combine(folder, "verdict.txt"), result.Describe(), cancellationToken);
        }

        return result;
    }

    private void Count(SwarmResult result)
    {
        lock (_gate)
        {
            _runs++;
            _failures += result.IsClean ? 0 : 1;
            _runTime += result.Duration;
            if (result.Lanes.Count > 0)
            {
                _coverage.Add(result.Situation, result.Refused);
            }

            using var report = new StreamWriter(Path.Combine(common.Folder, "pairs.txt"));
            _coverage.Write(report);
            output.WriteLine(result.Describe());
        }
    }

    private async Task ShrinkAsync(SwarmResult failure, SwarmSettings settings, CancellationToken cancellationToken)
    {
        var wanted = failure.Violations[0];
        var smallest = failure;
        var attempts = 0;
        await Shrinker.ShrinkAsync(failure.Situation, wanted.Lane, async candidate =>
        {
            var name = $"{Path.GetFileName(failure.Settings.Folder)}-shrunk-{++attempts}";
            var result = await RunAsync(candidate, settings, name, cancellationToken);
            var fails = result.Violations.Any(found => found.Kind == wanted.Kind && found.Lane == wanted.Lane);
            var verdict = fails ? "fails" : "does not fail";
            await output.WriteLineAsync($"  With {candidate.Choices.Count} choices it {verdict} in the same way");
            smallest = fails ? result : smallest;
            return fails;
        });
        await output.WriteLineAsync($"Shrunk to {smallest.Situation.Choices.Count} choices:\n{smallest.Describe()}");
    }
}
