using ClusterLog.Broker.Services.Admin;
using ClusterLog.Broker.Services.Queues;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Messages;
using ClusterLog.Protocol.Security;
using ClusterLog.Replication.Foundation;
using Pairs = System.Collections.Generic.IReadOnlyList<System.Collections.Generic.KeyValuePair<string, string>>;

namespace ClusterLog.Broker.Services.Previews;

/// <summary>
/// Tells a client what creating or changing a topic or subscription would do. Clients cannot compare settings
/// themselves, because only brokers know their defaults, synonyms and units.
/// </summary>
internal sealed class ChangePreviewService(ClientServices services)
{
    private const int SettingsMax = 256;

    private readonly TopicPreviewService _topics = new(services);

    public async Task<ChangePreview> PreviewAsync(ServiceRequest request, WantedChange wanted)
    {
        if (wanted.Settings.Count > SettingsMax || !Enum.IsDefined(wanted.Kind))
        {
            throw new BrokerException(
                ErrorCode.InvalidArgument, $"A preview needs a known kind and at most {SettingsMax} settings.");
        }

        return wanted.Kind switch
        {
            PreviewKind.None => new(),
            PreviewKind.Topic => await PreviewTopicAsync(request, wanted),
            _ => PreviewSubscription(request, wanted),
        };
    }

    private async Task<ChangePreview> PreviewTopicAsync(ServiceRequest request, WantedChange wanted)
    {
        request.Access.Topic(wanted.Name, AclOperation.Describe);
        services.RequireCaughtUp();
        var topic = services.Metadata.Snapshot.Topics.GetValueOrDefault(wanted.Name);
        var input = new TopicSettingsInput(services);
        var preview = new ChangePreview { Current = topic is null ? [] : TopicConfigText.Format(topic.Config) };
        Resolve(
            preview,
            wanted.Settings,
            () => TopicConfigText.Format(topic is null || wanted.ValuesOnly
                ? input.ForNewTopic(wanted.Settings, wanted.Replicas)
                : input.ForChange(wanted.Name, wanted.Settings).ApplyTo(topic.Config)),
            one => TopicDescriptors.Table.ThrowIfInvalid(
                TopicDescriptors.Table.Refuse(TopicConfigText.ParseChange(one).Values)));
        try
        {
            await (wanted.ValuesOnly ? Task.CompletedTask : CheckTopicAsync(request, wanted, topic, preview));
        }
        catch (BrokerException error) when (!ErrorCodes.IsTransient(error.Code))
        {
            if (!ReferenceEquals(topic, services.Metadata.Snapshot.Topics.GetValueOrDefault(wanted.Name)))
            {
                throw new BrokerException(ErrorCode.MetadataNotAvailable, "The topic changed during the preview.");
            }

            preview.Add(error);
        }

        return preview;
    }

    private async Task CheckTopicAsync(
        ServiceRequest request, WantedChange wanted, TopicInfo? topic, ChangePreview preview)
    {
        var (name, isValid) = (wanted.Name, preview.Problems.Count == 0);
        if (topic is null)
        {
            _topics.Create(request, name, wanted.Partitions, wanted.Replicas, isValid ? wanted.Settings : []);
            return;
        }

        if (isValid && preview.HasChanges)
        {
            await _topics.AlterAsync(request, name, wanted.Settings);
        }

        if (wanted.Partitions > topic.Partitions.Length)
        {
            var keepsOrder = GrowthRules.IsPossible(services.Metadata.Snapshot, name, wanted.Partitions);
            await _topics.GrowAsync(request, name, wanted.Partitions, placement: null, keepsOrder);
        }

        if (wanted.Replicas != 0 && wanted.Replicas != topic.ReplicaCount)
        {
            request.Access.Topic(name, AclOperation.Alter);
            services.MetadataService.Preview(new SetReplicaCountCommand(name, wanted.Replicas));
        }
    }

    private ChangePreview PreviewSubscription(ServiceRequest request, WantedChange wanted)
    {
        var (name, access) = (wanted.Name, request.Access);
        access.Subscription(name, AclOperation.Describe);
        services.RequireCaughtUp();
        var existing = services.Metadata.Snapshot.Subscriptions.GetValueOrDefault(name);
        var preview = new ChangePreview { Current = existing is null ? [] : Show(existing.Settings) };
        Resolve(
            preview,
            wanted.Settings,
            () =>
            {
                var before = wanted.ValuesOnly ? null : existing;
                var change = QueueDefaults.Parse(name, wanted.Settings, before);
                var settings = SettingsAfter(wanted, change, before);

                // A dead-letter topic that the caller did not name may be hidden from it.
                return change.DeadLetterTopic.Length > 0 ? SubscriptionSettingsText.Format(settings) : Show(settings);
            },
            one => SubscriptionDescriptors.Table.ThrowIfInvalid(
                SubscriptionDescriptors.Table.Refuse(SubscriptionSettingsText.ParseChange(name, one).Values)));
        var operation = existing is null ? AclOperation.Create : AclOperation.Alter;
        if (!wanted.ValuesOnly && preview.Problems.Count == 0 && preview.HasChanges
            && access.Refuse(AclResourceType.Subscription, name, operation) is { } refusal)
        {
            preview.Add(refusal);
        }

        return preview;

        Pairs Show(SubscriptionSettings settings) =>
            SubscriptionFilter.ApplyToSettings(request.Access.Names, name, SubscriptionSettingsText.Format(settings));
    }

    private static SubscriptionSettings SettingsAfter(
        WantedChange wanted, SubscriptionSettingsChange change, SubscriptionInfo? existing)
    {
        var settings = existing is not null ? change.ApplyTo(existing.Settings)
            : wanted.Kind == PreviewKind.Queue ? QueueDefaults.Apply(change)
            : SubscriptionSettingsText.Parse(wanted.Name, wanted.Settings);
        SubscriptionDescriptors.Table.ThrowIfInvalid(existing is null
            ? settings.Refuse()
            : change.RefuseOver(existing.Settings, mayChangeDeadLetters: existing.Patterns is null));
        return settings;
    }

    /// <summary>Parsing stops at the first mistake, so after one, each setting is checked on its own.</summary>
    private static void Resolve(ChangePreview preview, Pairs settings, Func<Pairs> resolve, Action<Pairs> checkOne)
    {
        if (ProblemOf(() => preview.Result = resolve()) is not { } first)
        {
            return;
        }

        foreach (var setting in settings)
        {
            if (ProblemOf(() => checkOne([setting])) is { } problem)
            {
                preview.Problems[setting.Key] = problem;
            }
        }

        if (preview.Problems.Count == 0)
        {
            preview.Problems[string.Empty] = first;
        }
    }

    private static string? ProblemOf(Action check)
    {
        try
        {
            check();
            return null;
        }
        catch (BrokerException error) when (error.Code == ErrorCode.InvalidArgument)
        {
            return error.Message;
        }
    }
}

/// <summary>The arguments of a preview, as the protocol describes them.</summary>
internal sealed record WantedChange(
    PreviewKind Kind, string Name, Pairs Settings, int Partitions, int Replicas, bool ValuesOnly);

/// <summary>The outcome of a preview.</summary>
internal sealed class ChangePreview
{
    public Pairs Current { get; init; } = [];

    public Pairs Result { get; set; } = [];

    public Dictionary<string, string> Problems { get; } = [];

    public string Denial { get; private set; } = string.Empty;

    public bool HasChanges => !Current.SequenceEqual(Result);

    public void Add(BrokerException error)
    {
        if (error.Code == ErrorCode.AccessDenied)
        {
            Denial = error.Message;
            return;
        }

        var key = error.Code == ErrorCode.InvalidPartitionCount ? "partitions"
            : error.Code == ErrorCode.InvalidReplicaCount ? "replicas"
            : string.Empty;
        Problems.TryAdd(key, error.Message);
    }
}
