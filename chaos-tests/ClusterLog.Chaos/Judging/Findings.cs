using System.Globalization;

namespace ClusterLog.Chaos.Judging;

/// <summary>Violations as they are found: all are counted, and the first few kept in words. Not thread safe.</summary>
internal sealed class Findings
{
    private const int ExamplesMax = 5;

    private readonly List<string> _examples = [];

    public long Count { get; private set; }

    public IReadOnlyList<string> Examples => _examples;

    public void Add(FormattableString what)
    {
        Count++;
        if (_examples.Count < ExamplesMax)
        {
            _examples.Add(what.ToString(CultureInfo.InvariantCulture));
        }
    }

    /// <summary>What they mean for a promise; it is undecided where nothing was recorded to hold it against.</summary>
    public CheckResult Conclude(string name, string promise, FormattableString judged, long recorded) => CheckResult.Of(
        name, promise, judged.ToString(CultureInfo.InvariantCulture), Count, Examples, CheckResult.DoubtsIfNone(recorded));
}
