using ClusterLog.Client.FrontEnds;
using ClusterLog.Client.Provisioning.Declarations;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Messages;
using ClusterLog.Protocol.Steps;

namespace ClusterLog.Client.Provisioning.Planning;

/// <summary>Plans the creation and change of topics.</summary>
internal sealed class TopicPlanner(Plan plan)
{
    public const string Kind = "topic";

    /// <summary>The declared topics that will be compacted or in memory, which queues cannot use.</summary>
    public HashSet<string> Unsubscribable { get; } = [];

    public async Task AddAsync(TopicDeclaration topic, CancellationToken cancellationToken)
    {
        if (plan.State.Topics.GetValueOrDefault(topic.Name) is { MirrorLink: not null } mirror)
        {
            await CompareMirrorAsync(topic, mirror, cancellationToken).ConfigureAwait(false);
            return;
        }

        if (await PreviewAsync(topic, cancellationToken).ConfigureAwait(false) is not { } preview)
        {
            return;
        }

        if (preview.Result.Any(static one => one is { Key: TopicSetting.Durability, Value: "memory" }
            or { Key: TopicSetting.Cleanup, Value: "compact" or "compact,delete" }))
        {
            Unsubscribable.Add(topic.Name);
        }

        var existing = plan.State.Topics.GetValueOrDefault(topic.Name);
        if ((existing is null ? Creation(topic) : Update(topic, existing, preview)) is { } step)
        {
            plan.Steps.Add(step);
        }
    }

    public Task<PreviewChangeResponse?> PreviewAsync(TopicDeclaration topic, CancellationToken cancellationToken)
    {
        var request = new PreviewChangeRequest(
            PreviewKind.Topic, topic.Name, [.. topic.Settings], topic.Partitions, plan.Replicas(topic.Replicas), false);
        return plan.PreviewAsync(topic.Origin, topic.SettingsKey, request, cancellationToken);
    }

    public Step Creation(TopicDeclaration topic)
    {
        var options = new CreateTopicOptions
        {
            Partitions = topic.Partitions,
            Replicas = plan.Replicas(topic.Replicas),
            Config = topic.Settings,
        };
        return new(
            new(ChangeAction.Create, Kind, topic.Name, [.. Counts(topic, null), .. Differences.OfNew(topic.Settings)]),
            topic.Origin,
            [options.ToStep(topic.Name)],
            token => plan.Admin.CreateTopicAsync(topic.Name, options, token));
    }

    /// <summary>The declared partition and replica counts that the topic lacks. The first is a minimum.</summary>
    public IEnumerable<PropertyChange> Counts(TopicDeclaration topic, TopicSummary? existing)
    {
        (string Name, int? From, int To)[] counts =
        [
            ("partitions", existing?.PartitionCount, Math.Max(topic.Partitions, existing?.PartitionCount ?? 0)),
            ("replicas", existing?.ReplicaCount, plan.Replicas(topic.Replicas)),
        ];
        return counts.Where(static one => one.To != 0 && one.To != one.From)
            .Select(static one => new PropertyChange(one.Name, one.From is null ? null : $"{one.From}", $"{one.To}"));
    }

    /// <summary>A mirror follows its source, so a difference is only a warning.</summary>
    private async Task CompareMirrorAsync(TopicDeclaration topic, TopicSummary mirror, CancellationToken token)
    {
        var request = new PreviewChangeRequest(PreviewKind.Topic, topic.Name, [.. topic.Settings], 0, 0, true);
        var preview = await plan.PreviewAsync(topic.Origin, topic.SettingsKey, request, token).ConfigureAwait(false);
        var settings = preview is null ? [] : Differences.OfSettings(preview);
        if (Counts(topic, mirror).Any() || settings.Exists(change => topic.Settings.ContainsKey(change.Name)))
        {
            plan.Diagnostics.Warn(
                topic.Origin.At, topic.Origin.Say($"left unchanged while it is a mirror of link {mirror.MirrorLink}"));
        }
    }

    private Step? Update(TopicDeclaration topic, TopicSummary existing, PreviewChangeResponse preview)
    {
        var settings = Differences.OfSettings(preview);
        int? partitions = topic.Partitions > existing.PartitionCount ? topic.Partitions : null;
        int? replicas = plan.Replicas(topic.Replicas) is > 0 and var count && count != existing.ReplicaCount
            ? count
            : null;
        PropertyChange[] changes = [.. Counts(topic, existing), .. settings];
        var name = plan.State.NameOf(topic.Name).ToString();
        List<ChangeStep> requests = [];
        if ((partitions ?? replicas) is not null)
        {
            requests.Add(
                new(StepKind.ResizeTopic, topic.Name) { Partitions = partitions ?? 0, Replicas = replicas ?? 0 });
        }

        if (settings.Count > 0)
        {
            requests.Add(new(StepKind.AlterTopic, topic.Name));
        }

        var change = new ResourceChange(ChangeAction.Update, Kind, name, changes);
        return changes.Length == 0 ? null : new(change, topic.Origin, requests, RunAsync);

        async Task RunAsync(CancellationToken token)
        {
            // The broker has checked the new counts against the old settings.
            if (partitions % existing.PartitionCount == 0)
            {
                await GrowAsync(topic.Name, partitions!.Value, replicas, token).ConfigureAwait(false);
            }
            else if ((partitions ?? replicas) is not null)
            {
                await plan.Admin.ResizeTopicAsync(topic.Name, partitions, replicas, token).ConfigureAwait(false);
            }

            if (settings.Count > 0)
            {
                await plan.Admin.AlterTopicAsync(topic.Name, topic.Settings, token).ConfigureAwait(false);
            }
        }
    }

    private async Task GrowAsync(string name, int partitions, int? replicas, CancellationToken token)
    {
        if (replicas is not null)
        {
            await plan.Admin.ResizeTopicAsync(name, partitions: null, replicas, token).ConfigureAwait(false);
        }

        try
        {
            await plan.Admin.GrowAsync(new(name, partitions, ChoosesScope: false), progress: null, token)
                .ConfigureAwait(false);
        }
        catch (ClusterLogException error)
            when (error.Code is ErrorCode.FeatureLevelTooLow or ErrorCode.UnknownApi or ErrorCode.UnsupportedVersion)
        {
            // The cluster is not upgraded yet.
            await plan.Admin.ResizeTopicAsync(name, partitions, replicas: null, token).ConfigureAwait(false);
        }
    }
}
