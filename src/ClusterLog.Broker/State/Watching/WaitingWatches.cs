namespace ClusterLog.Broker.State.Watching;

/// <summary>Those who wait, by the topics that they follow, so that a change is no work for the others. Not thread safe.</summary>
internal sealed class WaitingWatches
{
    // No topic has this name: who follows all of them stands here.
    private static readonly string[] EveryTopic = [string.Empty];

    private readonly HashSet<MetadataWatch> _all = [];
    private readonly Dictionary<string, HashSet<MetadataWatch>> _byTopic = new(StringComparer.Ordinal);

    public void Add(MetadataWatch watch)
    {
        _all.Add(watch);
        foreach (var topic in TopicsOf(watch))
        {
            if (!_byTopic.TryGetValue(topic, out var followers))
            {
                _byTopic.Add(topic, followers = []);
            }

            followers.Add(watch);
        }
    }

    public void Remove(MetadataWatch watch)
    {
        if (!_all.Remove(watch))
        {
            return;
        }

        foreach (var topic in TopicsOf(watch))
        {
            var followers = _byTopic[topic];
            followers.Remove(watch);
            if (followers.Count == 0)
            {
                _byTopic.Remove(topic);
            }
        }
    }

    /// <summary>Wakes all, who wait no more then.</summary>
    public void Wake() => Wake([.. _all]);

    /// <summary>Wakes those who follow any of these topics, or all where that concerns them, and wait no more then.</summary>
    public void Wake(string[] topics, bool concernsAll) => Wake(
        [.. topics.Concat(concernsAll ? EveryTopic : []).SelectMany(topic => _byTopic.GetValueOrDefault(topic) ?? [])]);

    private static IEnumerable<string> TopicsOf(MetadataWatch watch) => watch.Topics ?? (IEnumerable<string>)EveryTopic;

    private void Wake(MetadataWatch[] watches)
    {
        foreach (var watch in watches)
        {
            watch.Wake();
            Remove(watch);
        }
    }
}
