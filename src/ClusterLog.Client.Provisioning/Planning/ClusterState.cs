using ClusterLog.Client.Metadata;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Catalog;
using ClusterLog.Protocol.Messages;
using ClusterLog.Protocol.Naming;
using ClusterLog.Protocol.Redrives;
using ClusterLog.Protocol.Routing;
using ClusterLog.Protocol.Security;

namespace ClusterLog.Client.Provisioning.Planning;

/// <summary>What a cluster has, as far as the caller may see it, and which of it ClusterLog made by itself.</summary>
internal sealed class ClusterState
{
    private const string DeadLetterSuffix = ".dead";

    private readonly HashSet<string> _groupQueues = [];
    private HashSet<string> _snsQueues = [];
    private HashSet<string> _deadLetterTopics = [];
    private IReadOnlyDictionary<string, QueueName> _names = new Dictionary<string, QueueName>();

    private ClusterState(Admin admin) => Admin = admin;

    public Admin Admin { get; }

    public string Caller { get; private set; } = string.Empty;

    public Dictionary<string, TopicSummary> Topics { get; private set; } = [];

    /// <summary>All subscriptions, by stored name.</summary>
    public Dictionary<string, ListedSubscription> Queues { get; private set; } = [];

    public Dictionary<CatalogKey, RouteDefinition> Routes { get; private set; } = [];

    public CatalogSnapshot Catalog { get; private set; } = CatalogSnapshot.Empty;

    public static async Task<ClusterState> ReadAsync(Admin admin, CancellationToken cancellationToken)
    {
        var state = new ClusterState(admin);
        var caller = new PreviewChangeRequest(PreviewKind.None, string.Empty, [], 0, 0, ValuesOnly: true);
        state.Caller = (await state.PreviewAsync(caller, cancellationToken).ConfigureAwait(false)).User;

        // Subscriptions come first: their topics and catalog entries are then listed even if they are very new.
        var listed = await admin.Access.RetryAsync(
            token => admin.Access.CallAnyOnceAsync<DescribeSubscriptionsRequest, DescribeSubscriptionsResponse>(
                new([]), token),
            cancellationToken).ConfigureAwait(false);
        var topics = await admin.ListTopicsAsync(cancellationToken).ConfigureAwait(false);
        var routes = await admin.Routes.ListAsync(cancellationToken).ConfigureAwait(false);
        var entries = await admin.Catalog.ListAsync(null, cancellationToken).ConfigureAwait(false);
        state._names = await admin.Queues.ListNamesAsync(cancellationToken).ConfigureAwait(false);
        state.Queues = listed.Subscriptions.ToDictionary(static one => one.Name);
        state.Topics = topics.ToDictionary(static one => one.Name);
        state.Routes = routes.DistinctBy(static one => one.Key).ToDictionary(static one => one.Key);
        state.Catalog = entries.Aggregate(CatalogSnapshot.Empty, static (all, one) => all.With(one));
        state._deadLetterTopics =
            [.. state.Queues.Values.Select(static one => DeadLettersOf(one.Settings)).OfType<string>()];
        state._snsQueues =
        [
            .. entries.Where(static one => one.Key.Kind is SnsSubscriptionDefinition.Kind
                or SnsSubscriptionDefinition.DetachedKind)
                .Select(static one => one.OwnerSubscription),
            .. routes.OfType<SnsSubscriptionDefinition>().Where(static one => one.Queue is null)
                .Select(static one => one.Destination),
        ];
        foreach (var topic in state.Topics.Keys)
        {
            if (topic.EndsWith(GroupLetters.QueueSuffix, StringComparison.Ordinal)
                && await TopicProbe.HoldsRedrivenAsync(admin.Access, topic, cancellationToken).ConfigureAwait(false))
            {
                state._groupQueues.Add(topic);
            }
        }

        return state;
    }

    public static string? DeadLettersOf(IEnumerable<KeyValuePair<string, string>> settings) =>
        settings.FirstOrDefault(static one => one.Key == SubscriptionSetting.DeadLetterTopic).Value
            is { } topic and not "none"
            ? topic
            : null;

    public async Task<PreviewChangeResponse> PreviewAsync(
        PreviewChangeRequest request, CancellationToken cancellationToken)
    {
        try
        {
            return await Admin.Access.RetryAsync(
                token => Admin.Access.CallAnyOnceAsync<PreviewChangeRequest, PreviewChangeResponse>(request, token),
                cancellationToken).ConfigureAwait(false);
        }
        catch (ClusterLogException error) when (error.Code is ErrorCode.UnknownApi or ErrorCode.UnsupportedVersion)
        {
            throw new ClusterLogException(error.Code, "Definitions need brokers of version 0.3.0 or later.", error);
        }
    }

    public QueueName NameOf(string stored) =>
        QueueNames.Parse(stored) ?? _names.GetValueOrDefault(stored) ?? new(stored);

    /// <summary>Whether a queue and its topic were created together, and are deleted together.</summary>
    public bool OwnsTopic(string stored) =>
        Catalog.Find(new(ResourceOwner.QueueKind, AclResourceType.Subscription, stored)) is not null;

    public bool IsDeadLetterTopic(string topic) =>
        _deadLetterTopics.Contains(topic) || topic.EndsWith(DeadLetterSuffix, StringComparison.Ordinal);

    /// <summary>Whether a topic belongs to request/reply, SNS or a queue. Internal ones are not listed.</summary>
    public bool IsAutomatic(TopicSummary topic) =>
        topic.Name == ReplyNames.SharedTopic
        || (topic.Name.StartsWith("sns.", StringComparison.Ordinal) && IsDeadLetterTopic(topic.Name))
        || RetiredTopics.IsName(topic.Name)
        || _groupQueues.Contains(topic.Name)
        || RouteTopics.SourceOf(topic.Name) is not null
        || OwnsTopic(topic.Name);

    /// <summary>Whether a subscription is temporary or deleted, or serves a redrive, gateway or share group.</summary>
    public bool IsAutomatic(ListedSubscription queue) =>
        IsRedrive(queue) || _groupQueues.Contains(queue.Name)
        || SnapshotNames.Parse(queue.Name) is not null || RetiredTopics.IsName(queue.Topic)
        || Catalog.OwnerOf(queue.Name) is not null
        || Catalog.Find(DeadLetterRoute.KeyOf(queue.Name)) is not null
        || RouteTopics.IsDelayed(queue.Name)
        || _snsQueues.Contains(queue.Name)
        || NameOf(queue.Name).Name.StartsWith("amq.gen-", StringComparison.Ordinal)
        || queue.Settings.Any(static one => one is { Key: "share.group" or RetiredTopics.FormerNameSetting }
            or { Key: SubscriptionSetting.AutoDelete, Value: "true" });

    /// <summary>Whether a route is temporary, or only an SNS client can make it.</summary>
    public bool IsAutomatic(RouteDefinition route) => route switch
    {
        ExchangeDefinition exchange => exchange.AutoDelete,
        BindingDefinition binding => IsTemporaryExchange(binding.Key.Resource) || (binding.ToExchange
            ? IsTemporaryExchange(binding.DestinationResource)
            : !Queues.TryGetValue(binding.DestinationResource, out var queue) || IsAutomatic(queue)),
        SnsSubscriptionDefinition subscription => subscription.Queue is null,
        _ => false,
    };

    public bool IsRedrive(ListedSubscription queue) =>
        queue.Name.EndsWith(RedriveSubscription.Suffix, StringComparison.Ordinal)
        && (IsDeadLetterTopic(queue.Topic) || Queues.ContainsKey(queue.Name[..^RedriveSubscription.Suffix.Length]));

    private bool IsTemporaryExchange(string resource) =>
        Routes.GetValueOrDefault(ExchangeDefinition.KeyOf(resource)) is ExchangeDefinition { AutoDelete: true };
}
