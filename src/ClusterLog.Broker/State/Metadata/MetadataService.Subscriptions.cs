using System.Collections.Immutable;
using ClusterLog.Protocol;
using ClusterLog.Replication.Foundation;

namespace ClusterLog.Broker.State.Metadata;

/// <content>Subscriptions.</content>
internal sealed partial class MetadataService
{
    /// <summary>
    /// Creates a subscription, with the topic for its dead letters where that is missing, and waits until this broker knows.
    /// </summary>
    /// <exception cref="BrokerException">
    /// The reason why there is no such subscription; RequestTimedOut: there may be; or what
    /// <see cref="MetadataProposer.ProposeAsync"/> throws.
    /// </exception>
    public Task CreateSubscriptionAsync(
        string name,
        string topic,
        ImmutableArray<long> starts,
        SubscriptionSettings settings,
        TimeSpan timeout,
        CancellationToken cancellationToken,
        Guid topicId = default) => CreateAsync(
            new CreateSubscriptionCommand(name, topic, NextCreationId(), starts, settings) { Guard = TopicGuard.Of(topic, topicId) },
            name,
            topic,
            settings.DeadLetterTopic,
            timeout,
            cancellationToken);

    /// <summary>The same for all topics whose names a pattern describes, also those to come.</summary>
    /// <exception cref="BrokerException">As of <see cref="CreateSubscriptionAsync"/>.</exception>
    public Task CreatePatternSubscriptionAsync(
        string name,
        string pattern,
        ImmutableSortedDictionary<string, ImmutableArray<long>> starts,
        SubscriptionSettings settings,
        TimeSpan timeout,
        CancellationToken cancellationToken) => CreateAsync(
            new CreatePatternSubscriptionCommand(name, pattern, NextCreationId(), starts, settings),
            name,
            topic: null,
            settings.DeadLetterTopic,
            timeout,
            cancellationToken);

    /// <summary>Changes settings of a subscription and waits until this broker knows; gives all of them, as they are then.</summary>
    /// <exception cref="BrokerException">
    /// UnknownSubscription; InvalidArgument: it cannot have these; or what <see cref="MetadataProposer.ProposeAsync"/> throws.
    /// </exception>
    public async Task<SubscriptionSettings> AlterSubscriptionAsync(
        string name, SubscriptionSettingsChange change, TimeSpan timeout, CancellationToken cancellationToken)
    {
        var after = await ChangeAsync(
            new AlterSubscriptionCommand(name, change), $"Subscription '{name}' is altered", timeout, cancellationToken);
        return after.Subscriptions.TryGetValue(name, out var subscription)
            ? subscription.Settings
            : throw new BrokerException(ErrorCode.UnknownSubscription, $"Subscription '{name}' was altered, and then deleted.");
    }

    /// <summary>Deletes a subscription and waits until this broker knows.</summary>
    /// <exception cref="BrokerException">UnknownSubscription, or what <see cref="MetadataProposer.ProposeAsync"/> throws.</exception>
    public async Task DeleteSubscriptionAsync(string name, TimeSpan timeout, CancellationToken cancellationToken)
    {
        var started = _time.GetTimestamp();
        var (result, mayBeRepeated) = await _proposer.ProposeAsync(new DeleteSubscriptionCommand(name), timeout, cancellationToken);

        // As with a topic: a try whose answer was lost may have deleted it.
        if (result.Error != ErrorCode.UnknownSubscription || !mayBeRepeated)
        {
            ThrowUnlessOk(result);
        }

        await WaitUntilKnownAsync(result, $"Subscription '{name}' is deleted", Left(timeout, started), cancellationToken);
    }

    /// <summary>Commits a command and waits until this broker has applied it.</summary>
    /// <exception cref="BrokerException">Why it was rejected, or what <see cref="MetadataProposer.ProposeAsync"/> throws.</exception>
    public async Task<MetadataResult> CommitAsync(
        MetadataCommand command, TimeSpan timeout, CancellationToken cancellationToken)
    {
        var started = _time.GetTimestamp();
        var (result, _) = await _proposer.ProposeAsync(command, timeout, cancellationToken);

        // Also after a conflict, so that the caller finds what it conflicted with.
        await WaitUntilKnownAsync(result, "The change is committed", Left(timeout, started), cancellationToken);
        ThrowUnlessOk(result);
        return result;
    }

    /// <summary>A new id for an <see cref="AlterCatalogCommand"/>.</summary>
    public long NextChangeId() => NextCreationId();

    private async Task CreateAsync(
        MetadataCommand command,
        string name,
        string? topic,
        string deadLetters,
        TimeSpan timeout,
        CancellationToken cancellationToken)
    {
        var started = _time.GetTimestamp();
        var (result, _) = await _proposer.ProposeAsync(command, timeout, cancellationToken);
        if (result.Error == ErrorCode.UnknownTopic)
        {
            // The last thing that is asked for: so no topic is made for the dead letters of a subscription that cannot be.
            await WaitUntilKnownAsync(result, "The metadata has changed", Left(timeout, started), cancellationToken);
            if (topic is null || _group.Snapshot.Topics.GetValueOrDefault(topic) is { IsInternal: false })
            {
                RequireRoomForBoth(command, deadLetters);
                await MakeDeadLetterTopicAsync(command, deadLetters, Left(timeout, started), cancellationToken);
                (result, _) = await _proposer.ProposeAsync(command, Left(timeout, started), cancellationToken);
            }
        }

        ThrowUnlessOk(result);
        await WaitUntilKnownAsync(result, $"Subscription '{name}' is created", Left(timeout, started), cancellationToken);
    }

    // Otherwise a subscription beyond its tenant's limit would leave its dead-letter topic behind.
    private void RequireRoomForBoth(MetadataCommand subscription, string deadLetters)
    {
        var before = _group.Snapshot;
        var topic = new CreateTopicCommand(deadLetters, PartitionCount: 1, ReplicaCount: 0, CreationId: 0, []);
        if (!before.Security.Tenants.IsEmpty
            && MetadataPreparation.Prepare(topic, before, _options).Command is { } placed)
        {
            var withTopic = MetadataState.Apply(before, placed).Snapshot;
            var both = MetadataState.Apply(withTopic, subscription with { IgnoresTenantLimits = true });
            var result = TenantLimitRules.Enforce(before, subscription, both).Result;
            if (result.Error == ErrorCode.TenantLimitExceeded)
            {
                ThrowUnlessOk(result);
            }
        }
    }

    public async Task MakeDeadLetterTopicAsync(
        MetadataCommand? subscription, string name, TimeSpan timeout, CancellationToken cancellationToken)
    {
        try
        {
            if (subscription is CreateSubscriptionCommand { Settings.ShareGroup: { Length: > 0 } group } shared)
            {
                // A heartbeat waits for this, so do not wait for the topic's leader.
                var create = ShareSubscriptions.CreateDeadLetterTopic(name, group, shared.Topic);
                await ChangeAsync(create, $"Topic '{name}' is created", timeout, cancellationToken);
                return;
            }

            await CreateTopicAsync(name, partitions: 1, replicas: 0, TopicConfig.Default, timeout, cancellationToken);
        }
        catch (BrokerException error) when (error.Code == ErrorCode.TopicAlreadyExists)
        {
            // Somebody else has made it meanwhile, which is as good.
        }
    }
}
