using System.Globalization;
using ClusterLog.Client.Administration;
using ClusterLog.Client.Metadata;
using ClusterLog.Client.Queues;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Catalog;
using ClusterLog.Protocol.Messages;
using ClusterLog.Protocol.Naming;
using ClusterLog.Protocol.Security;

namespace ClusterLog.Client;

/// <summary>
/// Manages snapshots. A snapshot keeps the records that a subscription had not finished when it was taken, and all
/// later ones. It is a paused subscription named <c>NAME._snapshot</c>, to which ACLs apply. Thread safe.
/// </summary>
public sealed class SnapshotAdmin
{
    private static readonly TimeSpan DefaultLifetime = TimeSpan.FromDays(7);

    private readonly ClusterAccess _access;
    private readonly Admin _admin;

    internal SnapshotAdmin(ClusterAccess access, Admin admin) => (_access, _admin) = (access, admin);

    /// <summary>
    /// Takes a snapshot. Needs Read on the subscription and its topic, and Create and Alter on the snapshot.
    /// </summary>
    /// <param name="name">The snapshot's name.</param>
    /// <param name="subscription">A subscription to one topic.</param>
    /// <param name="lifetime">How long the snapshot is kept; default 7 days.</param>
    /// <param name="cancellationToken">Cancels the wait; the snapshot may then exist and hold more records.</param>
    /// <exception cref="ClusterLogException">
    /// <see cref="ErrorCode.UnknownSubscription"/>; <see cref="ErrorCode.SubscriptionAlreadyExists"/>: the name is
    /// taken.
    /// </exception>
    public Task<SnapshotDescription> CreateAsync(
        string name, string subscription, TimeSpan? lifetime = null, CancellationToken cancellationToken = default)
    {
        ArgumentOutOfRangeException.ThrowIfLessThanOrEqual(
            lifetime ?? DefaultLifetime, TimeSpan.Zero, nameof(lifetime));
        return CreateAsync(
            name, subscription, _access.Time.GetUtcNow() + (lifetime ?? DefaultLifetime), [], cancellationToken);
    }

    /// <summary>Lists the snapshots that the caller may describe, ordered by name.</summary>
    public async Task<IReadOnlyList<SnapshotDescription>> ListAsync(CancellationToken cancellationToken = default) =>
    [
        .. from one in await _admin.ListSubscriptionsAsync(cancellationToken).ConfigureAwait(false)
           let name = SnapshotNames.Parse(one.Name)
           let expiry = ExpiryIn(one.Settings)
           where name is not null && expiry is not null
           select new SnapshotDescription(name, one.Topic, expiry.Value),
    ];

    /// <summary>
    /// Makes the snapshot's records, and only those, new records of a subscription of the same topic. Workers lose
    /// their leases. A subscription with a filter of its own replays everything from the snapshot's oldest record.
    /// </summary>
    /// <exception cref="ClusterLogException">
    /// <see cref="ErrorCode.UnknownSubscription"/>; <see cref="ErrorCode.InvalidArgument"/>: the topics differ.
    /// </exception>
    public async Task SeekAsync(string subscription, string name, CancellationToken cancellationToken = default)
    {
        var snapshot = await FindAsync(SnapshotNames.SubscriptionOf(name), cancellationToken).ConfigureAwait(false);
        var target = await FindAsync(subscription, cancellationToken).ConfigureAwait(false);
        if (ExpiryIn(snapshot.Settings) is null || snapshot.Topic != target.Topic)
        {
            throw new ClusterLogException(
                ErrorCode.InvalidArgument,
                $"'{name}' is not a snapshot of the topic of subscription '{subscription}'.");
        }

        await CopyAsync(snapshot, subscription, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Deletes a snapshot.</summary>
    /// <exception cref="ClusterLogException"><see cref="ErrorCode.UnknownSubscription"/>.</exception>
    public Task DeleteAsync(string name, CancellationToken cancellationToken = default) =>
        _admin.DeleteSubscriptionAsync(SnapshotNames.SubscriptionOf(name), cancellationToken);

    /// <summary>Takes a snapshot, and makes catalog changes in the commit that creates it.</summary>
    internal async Task<SnapshotDescription> CreateAsync(
        string name,
        string subscription,
        DateTimeOffset expiresAt,
        IReadOnlyList<CatalogChange> changes,
        CancellationToken cancellationToken)
    {
        ArgumentException.ThrowIfNullOrEmpty(name);
        var source = await FindAsync(subscription, cancellationToken).ConfigureAwait(false);
        var settings = source.Settings
            .Where(static one => one.Key is SubscriptionSetting.Filter or SubscriptionSetting.RoutingKeys)
            .ToDictionary();
        settings[SubscriptionSetting.SnapshotExpiry] =
            expiresAt.ToUnixTimeMilliseconds().ToString(CultureInfo.InvariantCulture);
        settings[SubscriptionSetting.Paused] = "true";
        (settings[SubscriptionSetting.FailuresMax], settings[SubscriptionSetting.DeadLetterTopic]) = ("0", "none");

        // This fails without Read on the subscription, before anything is created.
        await _admin.PeekAsync(subscription, new() { RecordsMax = 1 }, cancellationToken).ConfigureAwait(false);

        // It starts at the earliest record, so nothing is deleted before the copy.
        var stored = SnapshotNames.SubscriptionOf(name);
        var options = new SubscriptionOptions { Settings = settings, Changes = changes };
        await _admin.CreateSubscriptionAsync(stored, source.Topic, options, cancellationToken).ConfigureAwait(false);
        try
        {
            await CopyAsync(source, stored, cancellationToken).ConfigureAwait(false);
            return new(name, source.Topic, expiresAt);
        }
        catch (ClusterLogException)
        {
            // If this fails too, the snapshot expires. The caller needs the first error.
            await DeleteAsync(name, cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            throw;
        }
    }

    private static DateTimeOffset? ExpiryIn(IEnumerable<KeyValuePair<string, string>> settings) => long.TryParse(
        settings.FirstOrDefault(static one => one.Key == SubscriptionSetting.SnapshotExpiry).Value,
        CultureInfo.InvariantCulture,
        out var unixMs)
        ? DateTimeOffset.FromUnixTimeMilliseconds(Math.Min(unixMs, DateTimeOffset.MaxValue.ToUnixTimeMilliseconds()))
        : null;

    private async Task<ListedSubscription> FindAsync(string name, CancellationToken cancellationToken)
    {
        ArgumentException.ThrowIfNullOrEmpty(name);
        var found = await new SubscriptionLookup(_access).FindAsync(name, cancellationToken).ConfigureAwait(false);
        if (found.Topic == NameFilter.Hidden)
        {
            throw new ClusterLogException(
                ErrorCode.AccessDenied, $"Snapshots need Read on the topic of subscription '{name}'.");
        }

        return TopicName.IsPattern(found.Topic)
            ? throw new ClusterLogException(
                ErrorCode.InvalidArgument, $"Subscription '{name}' reads a topic pattern, so it cannot use snapshots.")
            : found;
    }

    private async Task CopyAsync(ListedSubscription source, string target, CancellationToken cancellationToken)
    {
        var topic = await _access.Metadata.GetCurrentTopicAsync(source.Topic, cancellationToken).ConfigureAwait(false);
        await SeekOrder.RunAsync(topic.Partitions, static one => one.Partition, one => CopyAsync(one.Partition))
            .ConfigureAwait(false);

        Task<SeekResponse> CopyAsync(int partition)
        {
            var request = new SeekRequest(target, topic.Name, partition, _access.BrokerTimeoutMs, 0, false)
            {
                TopicId = topic.TopicId,
                Source = source.Name,
            };
            return _access.AskInformedLeaderAsync<SeekRequest, SeekResponse>(
                new(topic.Name, partition), request, cancellationToken);
        }
    }
}
