using ClusterLog.Broker.State.Metadata;
using ClusterLog.Links.Sources;
using ClusterLog.Protocol.Links;

namespace ClusterLog.Links.Control;

/// <summary>Reads the source's topics, verifies their identity, and has the mirrors follow them. Thread safe.</summary>
/// <param name="onCreated">Called after a round that created mirrors.</param>
internal sealed class Discovery(ControlledLink link, Action onCreated) : IDisposable
{
    /// <summary>A source broker with stale metadata can miss a topic, so one round proves nothing.</summary>
    private const int SuspiciousRoundsMin = 3;

    private readonly AsyncMutex _turn = new();
    private readonly SourceListing _listing = new(link);
    private readonly MirrorTopics _mirrors = new(link);
    private readonly OldCopies _oldCopies = new(link);
    private Dictionary<string, (long Since, int Rounds)> _suspects = [];
    private volatile Discovered? _latest;
    private volatile string _error = "";

    /// <summary>Whether this cluster's disks refuse copied records.</summary>
    public required Func<bool> IsStorageFull { get; init; }

    /// <summary>The last successful round; null before it, and once the source is another cluster.</summary>
    public Discovered? Latest => _latest;

    /// <summary>Why the last round failed; empty if it succeeded.</summary>
    public string Error => _error;

    /// <summary>The pause before the next round. It triples for the largest links.</summary>
    public TimeSpan Interval => link.Timings.Discovery * Math.Clamp((_latest?.Cluster.Topics.Count ?? 0) / 3_000, 1, 3);

    /// <summary>Returns null if the link is paused, or if the round failed.</summary>
    /// <param name="isFinal">Whether a promotion depends on it. Topics that were refused are then tried again.</param>
    public async Task<Discovered?> RunAsync(bool isFinal, CancellationToken cancellationToken)
    {
        await _turn.WaitAsync(cancellationToken);
        try
        {
            if (link.Read().Link.IsPaused)
            {
                return null;
            }

            var before = _latest;
            var found = _latest = await DiscoverAsync(isFinal, cancellationToken);
            SetError("");
            if (before is null
                || found.Mirrored.Any(one => before.Mirrored.GetValueOrDefault(one.Key)?.Id != one.Value.Id))
            {
                onCreated();
            }

            return found;
        }
        catch (Exception error) when (error is not OperationCanceledException)
        {
            if (error is SourceException)
            {
                link.Environment.Services.Metrics.Links.SourceFailed(link.Name);
            }

            SetError(link.Explain(error));
            return null;
        }
        finally
        {
            _turn.Release();
        }
    }

    public void Dispose() => _turn.Dispose();

    private async Task<Discovered> DiscoverAsync(bool isFinal, CancellationToken cancellationToken)
    {
        var startedAtMs = link.Environment.Services.Clock.EarliestMs;
        var cluster = await _listing.ReadAsync(rereadsSettings: isFinal, cancellationToken);
        await RequireSameClusterAsync(cluster, cancellationToken);
        var topics = cluster.Topics.ToDictionary(static topic => topic.Name);
        await LocateUnlistedAsync(cluster.Id, topics, cancellationToken);
        await StopChangedAsync(topics, cancellationToken);
        var kept = await _oldCopies.FollowAsync(topics, isFinal, cancellationToken);
        var hasRoom = await _oldCopies.MakeRoomAsync(
            topics, _mirrors.CountWithoutRoom(), IsStorageFull(), cancellationToken);
        var findings = await _mirrors.FollowAsync(topics.Values, isFinal || hasRoom, cancellationToken);

        var view = link.Read();
        var mirrored = view.Link.Unpromoted
            .Where(SourceIdentity.HasSameHistory)
            .Where(mirror => SourceIdentity.FindChange(mirror, view.Snapshot, topics) is null)
            .ToDictionary(static mirror => mirror.Topic, mirror => topics[mirror.Topic]);
        var unreadable = cluster.Findings
            .Where(static finding => finding is { Severity: FindingSeverity.Error, Kind: "topic", Name.Length: > 0 })
            .Select(static finding => finding.Name);
        var wanted = topics.Values
            .Where(topic => view.Link.Mirrors.ContainsKey(topic.Name) || MirrorPlan.IsWanted(topic, view.Snapshot))
            .Select(static topic => topic.Name)
            .Concat(unreadable)
            .ToList();

        // A topic that was only hidden from the link for a time must not drop out of a promotion as deleted.
        var leftOut = wanted.Find(name => view.Link.Mirrors.GetValueOrDefault(name)?.IsOfDeletedTopic ?? true);
        return new(cluster, startedAtMs, mirrored, leftOut, [.. findings, .. kept]) { Wanted = wanted };
    }

    private async Task RequireSameClusterAsync(SourceCluster cluster, CancellationToken cancellationToken)
    {
        var view = link.Read();
        if (SourceIdentity.FindOtherCluster(view.Link, cluster.Id) is { } message)
        {
            _latest = null;
            await ControlledLink.ForEachAsync(
                view.TopicsIn(MirrorState.Copying, MirrorState.Promoting),
                topic => StopAsync(view.Link, topic, new(MirrorStopReason.SourceRecreated, message), cancellationToken),
                cancellationToken);
            throw new SourceException(message);
        }

        if (cluster.IsSelf)
        {
            throw new SourceException(SourceIdentity.IsSelf);
        }

        if (view.Link.SourceClusterId != cluster.Id)
        {
            await link.Store.RecordSourceAsync(view.Link, cluster.Id, cancellationToken);
        }
    }

    /// <summary>Adds the mirrored topics that exist at the source, but no longer match the filter.</summary>
    private async Task LocateUnlistedAsync(
        string clusterId, Dictionary<string, SourceTopic> topics, CancellationToken cancellationToken)
    {
        var running = link.Read().TopicsIn(MirrorState.Copying, MirrorState.Promoting);
        string[] unlisted = [.. running.Select(static topic => topic.Name).Where(name => !topics.ContainsKey(name))];
        if (unlisted.Length == 0)
        {
            return;
        }

        var routes = await link.Source.LocateAsync(unlisted, cancellationToken);
        if (routes.ClusterId != clusterId)
        {
            throw new SourceException($"The source's addresses lead to clusters {clusterId} and {routes.ClusterId}.");
        }

        foreach (var (name, route) in routes.Topics)
        {
            topics.TryAdd(name, new(name, route.TopicId, route.Leaders.Count, Config: null));
        }
    }

    private async Task StopChangedAsync(Dictionary<string, SourceTopic> topics, CancellationToken cancellationToken)
    {
        var view = link.Read();
        Dictionary<string, (long, int)> suspects = [];
        List<(TopicInfo Topic, SourceChange Change)> stops = [];
        foreach (var topic in view.TopicsIn(MirrorState.Copying, MirrorState.Promoting))
        {
            if (SourceIdentity.FindChange(view.Link.Mirrors[topic.Name], view.Snapshot, topics) is not { } change)
            {
                continue;
            }

            var (since, rounds) = _suspects.GetValueOrDefault(topic.Name, (link.Time.GetTimestamp(), 0));
            suspects[topic.Name] = (since, ++rounds);
            var lasts = rounds >= SuspiciousRoundsMin && link.Time.GetElapsedTime(since) >= link.Timings.Absence;
            if (change.IsCertain || lasts)
            {
                stops.Add((topic, change));
            }
        }

        _suspects = suspects;
        await ControlledLink.ForEachAsync(
            stops, stop => StopAsync(view.Link, stop.Topic, stop.Change, cancellationToken), cancellationToken);
    }

    private async Task StopAsync(LinkInfo info, TopicInfo topic, SourceChange change, CancellationToken token)
    {
        await link.Store.StopAsync(info, topic.Name, change.Reason, change.Message, topic.Id, token);
        link.Logger.MirrorStopped(info.Name, topic.Name, change.Reason, change.Message);
    }

    private void SetError(string error)
    {
        if (error.Length > 0 && _error.Length == 0)
        {
            link.Logger.DiscoveryFailed(link.Name, error);
        }
        else if (error.Length == 0 && _error.Length > 0)
        {
            link.Logger.DiscoveryRecovered(link.Name);
        }

        _error = error;
    }
}

/// <summary>The result of a successful discovery.</summary>
/// <param name="StartedAtMs">Every partition that the source had at this time has a mirror or a finding.</param>
/// <param name="Mirrored">The source topics of the unpromoted mirrors that still have the same history.</param>
/// <param name="LeftOut">One of the topics that should have a mirror and have none; otherwise null.</param>
internal sealed record Discovered(
    SourceCluster Cluster,
    long StartedAtMs,
    IReadOnlyDictionary<string, SourceTopic> Mirrored,
    string? LeftOut,
    IReadOnlyList<LinkFinding> Findings)
{
    /// <summary>The source's topics that have a mirror or should have one.</summary>
    public required IReadOnlyList<string> Wanted { get; init; }

    /// <summary>One of the wanted topics whose records are not all being copied; null if there is none.</summary>
    public string? FindUncopied(LinkView view) => Wanted.FirstOrDefault(name => !IsCopied(name, view));

    private bool IsCopied(string name, LinkView view)
    {
        if (!view.Link.Mirrors.TryGetValue(name, out var mirror) || mirror.State == MirrorState.Stopped)
        {
            return false;
        }

        return mirror.State == MirrorState.Promoted
            || (Mirrored.TryGetValue(name, out var source)
                && source.Partitions <= view.Snapshot.Topics[name].Partitions.Length);
    }
}
