using System.Collections.Concurrent;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Links.Sources;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Links;
using ClusterLog.Replication.Foundation;

namespace ClusterLog.Links.Control;

/// <summary>Creates a link's mirrors, and copies their partition counts and settings. One call at a time.</summary>
internal sealed class MirrorTopics(ControlledLink link)
{
    /// <summary>A refused command can still add to the metadata log, so it is not repeated every round.</summary>
    private static readonly TimeSpan RefusalLifetime = TimeSpan.FromSeconds(15);

    private readonly ConcurrentDictionary<string, Refusal> _refusals = [];

    /// <summary>The number of topics that this cluster's limits on topics or replicas have refused.</summary>
    public int CountWithoutRoom() => _refusals.Values.Count(static one => one.Code == ErrorCode.TooManyTopics);

    /// <summary>Returns what could not be done. Throws a failure that a retry may cure.</summary>
    public async Task<IReadOnlyList<LinkFinding>> FollowAsync(
        IEnumerable<SourceTopic> topics, bool retriesRefused, CancellationToken cancellationToken)
    {
        foreach (var (name, refusal) in _refusals)
        {
            if (retriesRefused || link.Time.GetElapsedTime(refusal.At) > RefusalLifetime)
            {
                _refusals.TryRemove(name, out _);
            }
        }

        var view = link.Read();
        ConcurrentQueue<LinkFinding> findings = [];
        var changes = topics.Where(topic => NeedsChange(topic, view, findings)).ToList();
        await ControlledLink.ForEachAsync(
            changes, topic => ChangeAsync(topic, findings, cancellationToken), cancellationToken);
        return [.. findings.OrderBy(static finding => finding.Name, StringComparer.Ordinal)];
    }

    private static bool NeedsChange(SourceTopic topic, LinkView view, ConcurrentQueue<LinkFinding> findings)
    {
        if (!view.Link.Mirrors.TryGetValue(topic.Name, out var mirror))
        {
            if (MirrorPlan.FindObstacle(topic, view.Snapshot) is not { } obstacle)
            {
                return view.Link.AddsTopics;
            }

            findings.Enqueue(obstacle);
            return false;
        }

        if (mirror.State is not (MirrorState.Copying or MirrorState.Promoting))
        {
            return false;
        }

        if (MirrorPlan.IsMirrorOfThisCluster(topic, view.Snapshot))
        {
            const string Message = "It is a mirror on both sites. Fail it over on the site that is to write to it.";
            findings.Enqueue(new(FindingSeverity.Error, "topic", topic.Name, Message));
        }

        var local = view.Snapshot.Topics[topic.Name];
        return topic.Partitions > local.Partitions.Length
            || (topic.Config is { } config && MirrorSettings.Merge(config, local.Config) != local.Config);
    }

    private async Task ChangeAsync(SourceTopic topic, ConcurrentQueue<LinkFinding> findings, CancellationToken token)
    {
        var (info, snapshot) = link.Read();
        var local = snapshot.Topics.GetValueOrDefault(topic.Name);
        if (_refusals.TryGetValue(topic.Name, out var refusal) && (refusal.Topic, refusal.Id) == (topic, local?.Id))
        {
            findings.Enqueue(refusal.Finding);
            return;
        }

        // An operator who pauses the link in order to delete its mirrors must not see them come back.
        if (info.IsPaused)
        {
            throw new OperationCanceledException("The link was paused.");
        }

        try
        {
            if (local is not null && !info.Mirrors.ContainsKey(topic.Name))
            {
                await new TopicAdoption(link.Environment.Services, topic, local).RunAsync(info, token);
                link.Logger.MirrorCreated(info.Name, topic.Name);
            }

            if (local is not null)
            {
                await link.Store.UpdateMirrorAsync(info, topic.Name, topic.Partitions, topic.Config, token);
                return;
            }

            // The defaults delete nothing.
            var config = topic.Config ?? TopicConfig.Default;
            await link.Store.CreateMirrorAsync(info, topic.Name, topic.Id, topic.Partitions, config, token);
            link.Logger.MirrorCreated(info.Name, topic.Name);
        }
        catch (BrokerException error) when (!error.IsTransient)
        {
            var finding = Describe(topic, error.Message);
            _refusals[topic.Name] = new(topic, local?.Id, link.Time.GetTimestamp(), finding, error.Code);
            findings.Enqueue(finding);
        }
        catch (BrokerException error) when (local is not null && !link.Read().Link.Mirrors.ContainsKey(topic.Name))
        {
            // A local topic without a leader must not hold up the whole link.
            findings.Enqueue(Describe(topic, error.Message));
        }
    }

    private LinkFinding Describe(SourceTopic topic, string refusal)
    {
        var (info, snapshot) = link.Read();
        return !info.Mirrors.ContainsKey(topic.Name) || !snapshot.Topics.TryGetValue(topic.Name, out var local)
            ? new(FindingSeverity.Error, "topic", topic.Name, $"It is not copied. {refusal}")
            : local.Partitions.Length < topic.Partitions
            ? new(FindingSeverity.Error, "topic", topic.Name, $"Its new partitions are not copied. {refusal}")
            : new(FindingSeverity.Warning, "setting", topic.Name, $"The mirror keeps its old settings. {refusal}");
    }

    /// <param name="Id">That of the local topic with this name, if there was one.</param>
    private sealed record Refusal(SourceTopic Topic, Guid? Id, long At, LinkFinding Finding, ErrorCode Code);
}
