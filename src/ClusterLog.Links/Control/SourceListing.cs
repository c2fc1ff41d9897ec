using ClusterLog.Links.Sources;

namespace ClusterLog.Links.Control;

/// <summary>
/// Reads the source's topics. Settings are most of that cost, so a large link reads them only for a new topic and from
/// time to time. One call at a time.
/// </summary>
internal sealed class SourceListing(ControlledLink link)
{
    /// <summary>The settings of 10,000 topics are read every 50 seconds.</summary>
    private const double SettingsPerSecond = 200;

    private SourceCluster? _described;
    private long _describedAt;

    public async Task<SourceCluster> ReadAsync(bool rereadsSettings, CancellationToken cancellationToken)
    {
        if (!rereadsSettings
            && _described is { } known
            && link.Time.GetElapsedTime(_describedAt).TotalSeconds < known.Topics.Count / SettingsPerSecond
            && Merge(await link.Source.ListAsync(cancellationToken), known) is { } listed)
        {
            return listed;
        }

        _describedAt = link.Time.GetTimestamp();
        return _described = await link.Source.DescribeAsync(cancellationToken);
    }

    /// <summary>Gives the listed topics their known settings. Null if one of them is new.</summary>
    private static SourceCluster? Merge(SourceCluster listed, SourceCluster known)
    {
        var byName = known.Topics.ToDictionary(static topic => topic.Name);
        if (listed.Id != known.Id || listed.Topics.Any(topic => byName.GetValueOrDefault(topic.Name)?.Id != topic.Id))
        {
            return null;
        }

        return listed with
        {
            Topics = [.. listed.Topics.Select(topic => byName[topic.Name] with { Partitions = topic.Partitions })],
            Findings = [.. listed.Findings.Union(known.Findings)],
        };
    }
}
