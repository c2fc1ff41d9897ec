using ClusterLog.Web.History;

namespace ClusterLog.Web.Ui.Controls;

/// <summary>The latest samples of a <see cref="LiveChart"/>.</summary>
/// <param name="names">One name per line.</param>
public sealed class ChartHistory(params string[] names)
{
    private const int PointsMax = 180;

    private readonly List<(DateTimeOffset Time, double[] Values)> _samples = [];

    internal IReadOnlyList<string> Names => names;

    internal IReadOnlyList<(DateTimeOffset Time, double[] Values)> Samples => _samples;

    /// <summary>Adds one value per line, unless there is a later sample. Keeps an hour.</summary>
    internal void Add(DateTimeOffset time, params double[] values)
    {
        if (_samples.Count == 0 || time > _samples[^1].Time)
        {
            _samples.RemoveAll(sample => time - sample.Time > RecentHistory.Length);
            _samples.Add((time, values));
        }
    }

    /// <summary>Evenly spaced points. Each has the peaks since the one before, or lies between two samples.</summary>
    internal List<(DateTimeOffset Time, double[] Values)> Resample()
    {
        if (_samples.Count < 2)
        {
            return [];
        }

        List<(DateTimeOffset, double[])> points = [];
        var span = _samples[^1].Time - _samples[0].Time;
        var next = 0;
        for (var point = 0; point <= PointsMax; point++)
        {
            var time = _samples[0].Time.AddTicks(span.Ticks * point / PointsMax);
            double[]? peaks = null;
            for (; next < _samples.Count && _samples[next].Time <= time; next++)
            {
                peaks = peaks is null ? _samples[next].Values : [.. peaks.Zip(_samples[next].Values, Math.Max)];
            }

            points.Add((time, peaks ?? Interpolate(time, next)));
        }

        return points;
    }

    private double[] Interpolate(DateTimeOffset time, int next)
    {
        var before = _samples[next - 1];
        var after = _samples[next];
        var share = (time - before.Time) / (after.Time - before.Time);
        return [.. before.Values.Zip(after.Values, (start, end) => double.Lerp(start, end, share))];
    }
}
