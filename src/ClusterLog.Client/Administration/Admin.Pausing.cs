using ClusterLog.Client.Groups;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Messages;

namespace ClusterLog.Client;

/// <content>Pausing and resuming delivery.</content>
public sealed partial class Admin
{
    /// <summary>
    /// Stops a subscription's delivery through every protocol. Receivers see an empty queue, producing continues, and
    /// records in flight can still be settled. Does nothing if it is paused already.
    /// </summary>
    /// <exception cref="ClusterLogException">
    /// <see cref="ErrorCode.UnknownSubscription"/>; <see cref="ErrorCode.FeatureLevelTooLow"/>.
    /// </exception>
    public Task PauseSubscriptionAsync(string name, CancellationToken cancellationToken = default) =>
        SetSubscriptionPausedAsync(name, "true", cancellationToken);

    /// <summary>Resumes a subscription's delivery. Does nothing if it is not paused.</summary>
    /// <inheritdoc cref="PauseSubscriptionAsync" path="/exception"/>
    public Task ResumeSubscriptionAsync(string name, CancellationToken cancellationToken = default) =>
        SetSubscriptionPausedAsync(name, "false", cancellationToken);

    /// <summary>
    /// Stops delivery to a consumer group. Its members stay, but commit and release their partitions as in a rebalance.
    /// After that its offsets can be reset. They do not expire while it is paused.
    /// </summary>
    /// <returns>
    /// Whether all members released their partitions within <see cref="ClusterLogClientOptions.RequestTimeout"/>. The
    /// group is paused either way.
    /// </returns>
    /// <exception cref="ClusterLogException">
    /// <see cref="ErrorCode.UnknownGroup"/>; <see cref="ErrorCode.FeatureLevelTooLow"/>;
    /// <see cref="ErrorCode.InvalidArgument"/>: its members cannot be paused, such as those of Kafka Streams.
    /// </exception>
    public async Task<bool> PauseGroupAsync(string group, CancellationToken cancellationToken = default)
    {
        var coordinator = await SetGroupPausedAsync(group, isPaused: true, cancellationToken).ConfigureAwait(false);
        var described = await AskForGroupOrNoneAsync(coordinator, cancellationToken).ConfigureAwait(false);
        return !IsReleasing(await AwaitReleaseAsync(coordinator, described, cancellationToken).ConfigureAwait(false));
    }

    /// <summary>Resumes delivery to a group from its committed offsets. Does nothing if it is not paused.</summary>
    /// <exception cref="ClusterLogException">
    /// <see cref="ErrorCode.UnknownGroup"/>; <see cref="ErrorCode.FeatureLevelTooLow"/>.
    /// </exception>
    public Task ResumeGroupAsync(string group, CancellationToken cancellationToken = default) =>
        SetGroupPausedAsync(group, isPaused: false, cancellationToken);

    private static bool IsReleasing(DescribeGroupResponse group) =>
        group is { IsPaused: true, State: GroupState.Rebalancing };

    private async Task SetSubscriptionPausedAsync(string name, string value, CancellationToken cancellationToken)
    {
        var settings = new Dictionary<string, string> { [SubscriptionSetting.Paused] = value };
        await AlterSubscriptionAsync(name, settings, cancellationToken).ConfigureAwait(false);
    }

    private async Task<CoordinatorLookup> SetGroupPausedAsync(
        string group, bool isPaused, CancellationToken cancellationToken)
    {
        ArgumentException.ThrowIfNullOrEmpty(group);
        var coordinator = new CoordinatorLookup(_access, group);
        await coordinator.CallAsync<PauseGroupRequest, PauseGroupResponse>(
            new(group, isPaused, _access.BrokerTimeoutMs), cancellationToken).ConfigureAwait(false);
        return coordinator;
    }

    /// <summary>Describes a paused group again until its members have released everything, or time runs out.</summary>
    private async Task<DescribeGroupResponse> AwaitReleaseAsync(
        CoordinatorLookup coordinator, DescribeGroupResponse group, CancellationToken cancellationToken)
    {
        var (started, timeout) = (_access.Time.GetTimestamp(), _access.Options.RequestTimeout);
        for (var attempt = 1; IsReleasing(group) && _access.Time.GetElapsedTime(started) < timeout; attempt++)
        {
            await _access.Backoff.DelayAsync(attempt, TimeSpan.Zero, cancellationToken).ConfigureAwait(false);
            group = await AskForGroupAsync(coordinator, cancellationToken).ConfigureAwait(false);
        }

        return group;
    }
}
