using ClusterLog.Client.Managing;
using ClusterLog.Client.Records;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Messages;

namespace ClusterLog.Client;

/// <content>Subscriptions.</content>
public sealed partial class Admin
{
    /// <summary>Saves the progress of subscriptions, and returns to it.</summary>
    public SnapshotAdmin Snapshots => new(_access, this);

    /// <summary>Cancels and reschedules delayed records.</summary>
    public DelayAdmin Delays => new(_access);

    /// <summary>
    /// Creates a subscription: a work queue over one or more topics, in which each record goes to one worker at a time
    /// until it is acknowledged. Also creates the dead-letter topic if it does not exist.
    /// </summary>
    /// <param name="name">The subscription's name.</param>
    /// <param name="topic">
    /// A topic name, or a pattern such as <c>orders.*</c> that matches existing and future topics. A pattern consists
    /// of dot-separated words, where <c>*</c> matches one word and <c>#</c> any number of words. Separate multiple
    /// patterns with commas.
    /// </param>
    /// <param name="options">The start position and settings; null for the defaults.</param>
    /// <param name="cancellationToken">Cancels the wait; the subscription may still be created.</param>
    /// <exception cref="ClusterLogException">
    /// <see cref="ErrorCode.SubscriptionAlreadyExists"/>; <see cref="ErrorCode.UnknownTopic"/>;
    /// <see cref="ErrorCode.TooManySubscriptions"/>; <see cref="ErrorCode.InvalidArgument"/>: a setting is invalid, or
    /// the topic is compacted or in-memory; <see cref="ErrorCode.OffsetOutOfRange"/>: the offset is outside a
    /// partition's range.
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
                Changes = options.Changes,
            },
            ErrorCode.SubscriptionAlreadyExists,
            cancellationToken).ConfigureAwait(false);
    }

    /// <summary>
    /// Changes the given settings of a subscription, which may be in use, and returns all of its settings after the
    /// change. Other settings keep their values.
    /// </summary>
    /// <param name="name">The subscription's name.</param>
    /// <param name="settings">
    /// New values by name (see <see cref="SubscriptionSetting"/>). The value <c>default</c> resets a setting.
    /// </param>
    /// <param name="cancellationToken">Cancels the wait; the settings may still be changed.</param>
    /// <exception cref="ClusterLogException">
    /// <see cref="ErrorCode.UnknownSubscription"/>; <see cref="ErrorCode.InvalidArgument"/>: a setting is invalid, and
    /// nothing was changed.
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

    /// <summary>Deletes a subscription and its delivery state. The records and dead letters are kept.</summary>
    /// <exception cref="ClusterLogException">
    /// <see cref="ErrorCode.UnknownSubscription"/>: the subscription does not exist.
    /// </exception>
    public Task DeleteSubscriptionAsync(string name, CancellationToken cancellationToken = default)
    {
        ArgumentException.ThrowIfNullOrEmpty(name);
        return ChangeAsync<DeleteSubscriptionRequest, DeleteSubscriptionResponse>(
            new DeleteSubscriptionRequest(name, _access.BrokerTimeoutMs), ErrorCode.UnknownSubscription, cancellationToken);
    }

    /// <summary>Lists all subscriptions with their progress, ordered by name.</summary>
    public Task<IReadOnlyList<SubscriptionDescription>> ListSubscriptionsAsync(CancellationToken cancellationToken = default) =>
        SubscriptionCollector.ListAsync(_access, cancellationToken);

    /// <summary>Gets a subscription's settings and progress.</summary>
    /// <exception cref="ClusterLogException">
    /// <see cref="ErrorCode.UnknownSubscription"/>: the subscription does not exist.
    /// </exception>
    public Task<SubscriptionDescription> DescribeSubscriptionAsync(
        string name, CancellationToken cancellationToken = default) =>
        SubscriptionCollector.DescribeAsync(_access, name, cancellationToken);

    /// <summary>The first offset of each partition that is work, by topic; none where it is the first one that there is.</summary>
    private async Task<TopicStart[]> FindStartsAsync(string topic, StartPosition from, CancellationToken cancellationToken)
    {
        if (from.Kind == StartPositionKind.Earliest)
        {
            return [];
        }

        var topics = await SubscribedTopics.FindAsync(_access, topic, topic, cancellationToken).ConfigureAwait(false);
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
