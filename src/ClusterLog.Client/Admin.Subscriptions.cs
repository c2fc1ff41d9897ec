using ClusterLog.Client.Managing;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Messages;

namespace ClusterLog.Client;

/// <content>Subscriptions.</content>
public sealed partial class Admin
{
    /// <summary>
    /// Creates a subscription to a topic, or to several, whose records are handed out one by one to all who take part, and done once. The
    /// topic for its dead letters is created too where it is missing.
    /// </summary>
    /// <param name="name">The subscription's name.</param>
    /// <param name="topic">
    /// The topic's name; or a pattern, such as <c>orders.*</c>, for all topics that have such names or ever will: words with dots between
    /// them, where <c>*</c> is one word and <c>#</c> any number. Commas part several patterns.
    /// </param>
    /// <param name="options">Where it begins, and its settings; null for the defaults.</param>
    /// <param name="cancellationToken">Ends the waiting; the subscription may be created all the same.</param>
    /// <exception cref="ClusterLogException">
    /// <see cref="ErrorCode.SubscriptionAlreadyExists"/>; <see cref="ErrorCode.UnknownTopic"/>;
    /// <see cref="ErrorCode.TooManySubscriptions"/>; <see cref="ErrorCode.InvalidArgument"/>: a setting is not allowed, or the topic
    /// is compacted or in memory only; <see cref="ErrorCode.OffsetOutOfRange"/>: a partition does not hold the offset.
    /// </exception>
    public async Task CreateSubscriptionAsync(
        string name, string topic, SubscriptionOptions? options = null, CancellationToken cancellationToken = default)
    {
        ArgumentException.ThrowIfNullOrEmpty(name);
        ArgumentException.ThrowIfNullOrEmpty(topic);
        options ??= new SubscriptionOptions();
        var starts = await _access.RetryAsync(token => FindStartsAsync(topic, options.From, token), cancellationToken)
            .ConfigureAwait(false);
        var isPattern = TopicName.IsPattern(topic);
        await ChangeAsync<CreateSubscriptionRequest, CreateSubscriptionResponse>(
            new CreateSubscriptionRequest(
                name, topic, isPattern ? [] : [.. starts.SelectMany(static one => one.Starts)], Ordered(options.Settings), _access.BrokerTimeoutMs)
            {
                TopicStarts = starts,
            },
            ErrorCode.SubscriptionAlreadyExists,
            cancellationToken).ConfigureAwait(false);
    }

    /// <summary>
    /// Changes settings of a subscription while it is in use, and tells all of them, as they are then. Only those that are named
    /// change.
    /// </summary>
    /// <param name="name">The subscription's name.</param>
    /// <param name="settings">New values by name, as of <see cref="SubscriptionSetting"/>, or <c>default</c>.</param>
    /// <param name="cancellationToken">Ends the waiting; the settings may be changed all the same.</param>
    /// <exception cref="ClusterLogException">
    /// <see cref="ErrorCode.UnknownSubscription"/>; <see cref="ErrorCode.InvalidArgument"/>: one of them is not allowed, and nothing
    /// has changed.
    /// </exception>
    public async Task<IReadOnlyList<KeyValuePair<string, string>>> AlterSubscriptionAsync(
        string name, IReadOnlyDictionary<string, string> settings, CancellationToken cancellationToken = default)
    {
        ArgumentException.ThrowIfNullOrEmpty(name);
        ArgumentNullException.ThrowIfNull(settings);
        var request = new AlterSubscriptionRequest(name, Ordered(settings), _access.BrokerTimeoutMs);
        var response = await _access.RetryAsync(
            token => _access.CallAnyOnceAsync<AlterSubscriptionRequest, AlterSubscriptionResponse>(request, token),
            cancellationToken).ConfigureAwait(false);
        return response.Settings;
    }

    /// <summary>Deletes a subscription, and what is known of its records. These stay, as do its dead letters.</summary>
    /// <exception cref="ClusterLogException"><see cref="ErrorCode.UnknownSubscription"/>: there is none.</exception>
    public Task DeleteSubscriptionAsync(string name, CancellationToken cancellationToken = default)
    {
        ArgumentException.ThrowIfNullOrEmpty(name);
        return ChangeAsync<DeleteSubscriptionRequest, DeleteSubscriptionResponse>(
            new DeleteSubscriptionRequest(name, _access.BrokerTimeoutMs), ErrorCode.UnknownSubscription, cancellationToken);
    }

    /// <summary>Tells all subscriptions and how far they are, ordered by name.</summary>
    public Task<IReadOnlyList<SubscriptionDescription>> ListSubscriptionsAsync(CancellationToken cancellationToken = default) =>
        _access.RetryAsync(token => SubscriptionCollector.CollectAsync(_access, [], token), cancellationToken);

    /// <summary>Tells a subscription's settings and how far it is.</summary>
    /// <exception cref="ClusterLogException"><see cref="ErrorCode.UnknownSubscription"/>: there is none.</exception>
    public async Task<SubscriptionDescription> DescribeSubscriptionAsync(string name, CancellationToken cancellationToken = default)
    {
        ArgumentException.ThrowIfNullOrEmpty(name);
        var found = await _access.RetryAsync(token => SubscriptionCollector.CollectAsync(_access, [name], token), cancellationToken)
            .ConfigureAwait(false);
        return found is [var subscription]
            ? subscription
            : throw new ClusterLogException(ErrorCode.UnknownSubscription, $"Subscription '{name}' does not exist.");
    }

    /// <summary>The first offset of each partition that is work, by topic; none where it is the first one that there is.</summary>
    private async Task<TopicStart[]> FindStartsAsync(string topic, StartPosition from, CancellationToken cancellationToken)
    {
        if (from.Kind == StartPositionKind.Earliest)
        {
            return [];
        }

        var topics = await FindTopicsAsync(topic, topic, cancellationToken).ConfigureAwait(false);
        var found = await PlaceAsync(topics, from, partition: null, cancellationToken).ConfigureAwait(false);
        return
        [
            .. found.GroupBy(static one => one.Topic).Select(static one => new TopicStart(one.Key, [.. one.Select(static partition => partition.Offset)])
            {
                TopicId = one.First().TopicId,
            }),
        ];
    }
}
