using System.Collections.ObjectModel;
using ClusterLog.Protocol.Links;
using ClusterLog.Protocol.Text;

namespace ClusterLog.Links.Rounds;

/// <summary>Collects findings, and only counts those beyond a limit for each severity. Adding is thread safe.</summary>
internal sealed class FindingList(int perSeverityMax) : Collection<LinkFinding>
{
    private readonly Lock _gate = new();
    private readonly Dictionary<FindingSeverity, (int Count, string LastKind)> _counts = [];

    /// <summary>Tells in a check how much of one kind the link copies.</summary>
    public static LinkFinding Summary(string kind, string amount) =>
        new(FindingSeverity.Info, kind, "", $"The link copies {amount}.");

    public void AddRange(IEnumerable<LinkFinding> findings)
    {
        foreach (var finding in findings)
        {
            Add(finding);
        }
    }

    /// <summary>The findings, followed by the numbers of omitted ones.</summary>
    public IReadOnlyList<LinkFinding> Complete()
    {
        lock (_gate)
        {
            var omitted =
                from pair in _counts
                where pair.Value.Count > perSeverityMax
                let count = HumanFormat.Count(pair.Value.Count - perSeverityMax, "more finding")
                select new LinkFinding(pair.Key, pair.Value.LastKind, "", $"Not listed: {count} of this severity.");
            return [.. Items, .. omitted];
        }
    }

    protected override void InsertItem(int index, LinkFinding item)
    {
        lock (_gate)
        {
            var count = _counts.GetValueOrDefault(item.Severity).Count + 1;
            _counts[item.Severity] = (count, item.Kind);
            if (count <= perSeverityMax)
            {
                var message = PrintableText.Shorten(item.Message, PrintableText.ErrorLengthMax);
                Items.Add(item with { Name = PrintableText.Shorten(item.Name), Message = message });
            }
        }
    }
}
