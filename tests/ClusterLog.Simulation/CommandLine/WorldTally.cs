using System.Globalization;
using ClusterLog.Simulation.Worlds;

namespace ClusterLog.Simulation.CommandLine;

/// <summary>Counts the seeds of one world in a run, by the feature levels at which they started and ended.</summary>
internal sealed class WorldTally(string name)
{
    private readonly SortedDictionary<(int Start, int End), int> _seedsByLevels = [];
    private TimeSpan _elapsed;

    public int Seeds { get; private set; }

    public void Add(SimulationResult result, TimeSpan elapsed)
    {
        var levels = (result.Statistics.StartLevel, result.Statistics.Level);
        _seedsByLevels[levels] = _seedsByLevels.GetValueOrDefault(levels) + 1;
        _elapsed += elapsed;
        Seeds++;
    }

    /// <summary>For example "main: 8 seeds in 9.1 s; level 13 to 31: 3, level 31: 5".</summary>
    public override string ToString()
    {
        var counts = new List<string>();
        foreach (var ((start, end), seeds) in _seedsByLevels)
        {
            counts.Add(start == end ? $"level {end}: {seeds}" : $"level {start} to {end}: {seeds}");
        }

        var seconds = _elapsed.TotalSeconds.ToString("F1", CultureInfo.InvariantCulture);
        return $"{name}: {Seeds} seeds in {seconds} s; {string.Join(", ", counts)}";
    }
}
