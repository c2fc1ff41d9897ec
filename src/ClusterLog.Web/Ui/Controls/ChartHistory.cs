namespace ClusterLog.Web.Ui.Controls;

/// <summary>The latest samples of a <see cref="LiveChart"/>.</summary>
/// <param name="names">One name per line.</param>
public sealed class ChartHistory(params string[] names)
{
    /// <summary>Three minutes at the default poll interval. Older samples are dropped.</summary>
    private const int SamplesMax = 90;

    private readonly List<(DateTimeOffset Time, double[] Values)> _samples = [];

    internal IReadOnlyList<string> Names => names;

    internal IReadOnlyList<(DateTimeOffset Time, double[] Values)> Samples => _samples;

    /// <summary>Adds one value per line. Samples are drawn evenly spaced, so the chart restarts after a long pause.</summary>
    internal void Add(DateTimeOffset time, params double[] values)
    {
        if (_samples is [.., var last] && time - last.Time > TimeSpan.FromSeconds(30))
        {
            _samples.Clear();
        }
        else if (_samples.Count == SamplesMax)
        {
            _samples.RemoveAt(0);
        }

        _samples.Add((time, values));
    }
}
