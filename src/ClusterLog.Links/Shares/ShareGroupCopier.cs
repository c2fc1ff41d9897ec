using System.Collections.Immutable;
using ClusterLog.Broker.Services;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Links.Checking;
using ClusterLog.Links.KafkaSources;
using ClusterLog.Links.Offsets;
using ClusterLog.Links.Queues;
using ClusterLog.Links.Rounds;
using ClusterLog.Links.Sources;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Catalog;
using ClusterLog.Protocol.Links;
using ClusterLog.Protocol.Text;
using ClusterLog.Replication.Foundation;

namespace ClusterLog.Links.Shares;

/// <summary>
/// Copies a Kafka source's share groups and group settings. A share group gets a subscription to each of its topics.
/// A mirror delivers nothing, so that subscription's start offsets are all of its progress, and they follow the source
/// as <see cref="OffsetTrack"/> allows. Like offsets, what the source deletes stays here.
/// </summary>
internal sealed class ShareGroupCopier(SourceContext context, BrokerDirectory brokers) : IStateCopier
{
    /// <summary>Settings rarely change, and the source logs each denied attempt to read them.</summary>
    private const long SettingsIntervalMs = 30_000;

    private Dictionary<(string Group, Guid TopicId, int Partition), OffsetTrack> _tracks = [];
    private GroupSettingsReader _settings = new(brokers);
    private long _settingsDueAtMs = long.MinValue;

    public TimeSpan Interval => TimeSpan.FromSeconds(2);

    public IEnumerable<(string Topic, string Group)> WaitingGroups => OffsetTrack.FindWaiting(_tracks.Values);

    private ClientServices Services => context.Services;

    public async Task CopyAsync(CopyRound round, ICollection<LinkFinding> findings, CancellationToken cancellationToken)
    {
        if (round.Topics.Count == 0)
        {
            return;
        }

        var ids = round.Topics.ToDictionary(static topic => topic, topic => round.Link.Mirrors[topic].SourceTopicId);
        var progress = new ShareProgressReader(ids, findings);
        await progress.ReadAsync(brokers, cancellationToken);
        await RefreshSettingsAsync(round, progress.Groups, cancellationToken);
        _settings.Findings.ForEach(findings.Add);
        var local = Services.Metadata.Snapshot;
        if (progress.Starts.Count + _settings.Settings.Count == 0
            || LinkRules.Find(local, round.Link.Id) is not { } link)
        {
            return;
        }

        var consumed = progress.Starts.Keys.Where(key =>
            link.Mirrors.GetValueOrDefault(key.Topic)?.SourceTopicId == ids[key.Topic]
            && local.Topics.ContainsKey(key.Topic)).ToList();
        Observe(round, local, consumed, progress);
        var subscriptions = Define(round with { Link = link }, local, consumed, findings);
        var entries =
            from pair in _settings.Settings
            let key = GroupSettings.KeyOf(pair.Key)
            where pair.Value is not null && (!pair.Value.IsEmpty || HasCopied(link, key))
            select new CatalogEntry(key, pair.Value!.Encode());
        var wanted = new QueueDefinitions([.. ids.Values], subscriptions, [.. entries], [], IsPartial: true);
        var plan = new DefinitionPlan(local, link, round, wanted);
        foreach (var command in plan.Commands)
        {
            await Services.MetadataService.CommitAsync(command, Services.AdminTimeout(0), cancellationToken);
        }

        plan.Findings.ForEach(finding => findings.Add(finding with { Kind = "group" }));
    }

    public async Task CheckAsync(
        SourceCluster cluster,
        LinkInfo? existing,
        ICollection<LinkFinding> findings,
        CancellationToken cancellationToken)
    {
        var progress = new ShareProgressReader(cluster.Topics.ToDictionary(one => one.Name, one => one.Id), findings);
        await progress.ReadAsync(brokers, cancellationToken);
        await _settings.ReadAsync(progress.Groups, cancellationToken);
        _settings.Findings.ForEach(findings.Add);
        var local = Services.Metadata.Snapshot;
        var scope = new CheckScope(cluster, existing, local);
        var copied = progress.Starts.Keys.Where(key => scope.Open.Contains(key.Topic)).DistinctBy(key => key.Group);
        if (copied.Count() is > 0 and var count)
        {
            findings.Add(FindingList.Summary("group", $"the progress of {HumanFormat.Count(count, "share group")}"));
        }

        var late = new LateProgress(Services, findings);
        foreach (var ((group, topic), starts) in progress.Starts.Where(one => scope.Promoted.Contains(one.Key.Topic)))
        {
            await late.CheckShareGroupAsync(group, local.Topics[topic], starts, cancellationToken);
        }

        foreach (var (group, settings) in _settings.Settings)
        {
            var here = GroupSettings.Of(local, group);
            var follows = !scope.HasEnded && (here.IsEmpty || HasCopied(existing, GroupSettings.KeyOf(group)));
            if (!follows && settings is { IsEmpty: false } && !settings.Encode().SequenceEqual(here.Encode()))
            {
                const string Message = "Its settings here differ from the source's, and the link leaves them so.";
                findings.Add(new(FindingSeverity.Warning, "group", group, Message));
            }
        }
    }

    private static bool HasCopied(LinkInfo? link, CatalogKey key) =>
        link is not null && link.Definitions.ContainsKey(DefinitionHash.OfName(key));

    private async Task RefreshSettingsAsync(CopyRound round, HashSet<string> groups, CancellationToken token)
    {
        var now = Services.Time.GetMilliseconds();
        if (now < _settingsDueAtMs && round.Final.Count == 0 && groups.All(_settings.Settings.ContainsKey))
        {
            return;
        }

        // The source no longer lists a group whose settings were all reset.
        var copied = Services.Metadata.Snapshot.Catalog.List(GroupSettings.Kind)
            .Where(entry => !entry.Value.IsEmpty && HasCopied(round.Link, entry.Key))
            .Select(static entry => entry.Key.Resource);
        var settings = new GroupSettingsReader(brokers);
        await settings.ReadAsync(groups.Concat(copied), token);
        _settings = settings;
        _settingsDueAtMs = now + SettingsIntervalMs;
    }

    private void Observe(
        CopyRound round, MetadataSnapshot local, List<(string, string)> consumed, ShareProgressReader progress)
    {
        var readAtMs = Services.Clock.LatestMs;
        var before = _tracks;
        _tracks = [];
        foreach (var (group, name) in consumed)
        {
            var topic = local.Topics[name];
            for (var partition = 0; partition < topic.Partitions.Length; partition++)
            {
                var start = progress.Starts[(group, name)].GetValueOrDefault(partition);
                var offset = new SourceOffset(group, name, partition, start, "");
                var track = before.GetValueOrDefault((group, topic.Id, partition)) ?? new(offset, readAtMs, 0);
                track.DiscardBefore(round.ConnectedAtMs);
                track.Observe(offset, readAtMs, previousAtMs: 0);
                track.Release(round.Final.Contains(name) ? long.MaxValue : round.CaughtUpAtMs);
                _tracks[(group, topic.Id, partition)] = track;
            }
        }
    }

    private List<CopiedSubscription> Define(
        CopyRound round, MetadataSnapshot local, List<(string, string)> consumed, ICollection<LinkFinding> findings)
    {
        Dictionary<string, CopiedSubscription> byName = [];
        var sourceTopics = round.Cluster.Topics.Select(static topic => topic.Name).ToHashSet();
        var topicCounts = consumed.CountBy(static one => one.Item1).ToDictionary();
        foreach (var (group, topic) in consumed)
        {
            var existing = SubscriptionIndex.Of(local.Topics[topic].Subscriptions).FindOfShareGroup(group);
            var name = existing?.Name
                ?? ShareSubscriptions.FreeNames(local, group, topic, topicCounts[group] == 1).FirstOrDefault(IsUsable);
            if (name is null)
            {
                var message = $"Its progress in '{topic}' is not copied: no name is free for its subscription.";
                findings.Add(new(FindingSeverity.Warning, "group", group, message));
                continue;
            }

            var ofGroup = _settings.Settings.GetValueOrDefault(group) ?? GroupSettings.Of(local, group);
            var settings = ofGroup.ToSubscription(group, name, local.FeatureLevel);
            var installed = existing;
            if (existing is not null && !round.Link.Definitions.ContainsKey(DefinitionHash.OfName(name)))
            {
                // A consumer that came early has created it at the mirror's end. The link takes over only what is
                // alike, so the source's settings follow in the next round.
                settings = existing.Settings;
                installed = null;
            }

            var starts = SubscriptionInfo.NoStarts.Add(topic, StartsOf(round, group, local.Topics[topic], installed));
            var creationId = existing?.CreationId ?? Services.MetadataService.NextChangeId();
            byName[name] = new(name, topic, creationId, starts, settings);
        }

        return [.. byName.Values];

        // Dead letters must not go to somebody else's topic.
        bool IsUsable(string name)
        {
            var letters = ShareSubscriptions.DeadLetterTopicOf(name);
            return !byName.ContainsKey(name) && !local.Topics.ContainsKey(letters) && !sourceTopics.Contains(letters);
        }
    }

    private ImmutableArray<long> StartsOf(CopyRound round, string group, TopicInfo topic, SubscriptionInfo? installed)
    {
        return ImmutableArray.CreateRange(topic.Partitions, StartOf);

        long StartOf(PartitionInfo partition)
        {
            var current = installed?.StartOf(partition) ?? 0;
            var hasEnd = round.Ends.TryGetValue(new(topic.Name, partition.Partition), out var end);
            if (!hasEnd && round.Final.Contains(topic.Name))
            {
                throw new BrokerException(ErrorCode.LeaderNotAvailable, $"{partition} has no leader.");
            }

            // Unlike a consumer, a subscription that starts below the mirror's first record gets that record.
            var track = _tracks[(group, topic.Id, partition.Partition)];
            var allowed = track.Choose(createdAt: 0, start: 0, hasEnd ? end : current);
            return allowed is { } range ? Math.Clamp(current, range.Lowest, range.Highest) : 0;
        }
    }
}
