using ClusterLog.Client;
using ClusterLog.Gateways.Jobs;
using ClusterLog.Gateways.Sessions;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Catalog;
using ClusterLog.Protocol.Security;

namespace ClusterLog.Redis.Streams;

/// <summary>
/// Deletes a stream when it expires, but not while a link or a restore fills it. If the entry is not marked as
/// authorized, the deletion needs its writer's account and rights.
/// </summary>
internal sealed class ExpiryJob(ILocalBroker broker, TimeProvider time) : IBackgroundJob
{
    /// <summary>The cluster time can be corrected, so it is read again after this long.</summary>
    private const long SleepMsMax = 60_000;

    public string Kind => ExpiryEntry.Kind;

    public bool IsNeeded(CatalogEntry entry) => Expiry.Of(entry) is not null;

    public Task? RunAsBroker(CatalogEntry entry, CancellationToken cancellationToken) =>
        ExpiryEntry.IsAuthorized(entry) ? ExpireAsync(entry, cancellationToken) : null;

    public async Task RunAsync(CatalogEntry entry, ClientLease lease, CancellationToken cancellationToken)
    {
        await WaitAsync(entry, cancellationToken);
        broker.Authorize(lease.Caller, "ExpireTopic", AclResourceType.Topic, entry.OwnerTopic, AclOperation.Delete);
        await broker.DeleteExpiredTopicAsync(entry, cancellationToken);
    }

    /// <summary>
    /// Deletes a stream whose time has passed, without waiting for its job. Otherwise a write could be acknowledged,
    /// and then be deleted with the stream. True if the time had passed.
    /// </summary>
    public async ValueTask<bool> ExpireIfDueAsync(string topic, CancellationToken cancellationToken)
    {
        var entry = broker.Catalog.Find(ExpiryEntry.KeyOf(topic));
        var isDue = Expiry.Of(entry) is { } expiry
            && expiry.AtMs <= broker.Clock.GetUtcNow().ToUnixTimeMilliseconds()
            && ExpiryEntry.IsAuthorized(entry!)
            && !IsReadOnly(topic);
        await (isDue ? ExpireAsync(entry!, cancellationToken) : Task.CompletedTask);
        return isDue;
    }

    private async Task ExpireAsync(CatalogEntry entry, CancellationToken cancellationToken)
    {
        await WaitAsync(entry, cancellationToken);
        await broker.DeleteExpiredTopicAsync(entry, cancellationToken);
    }

    /// <summary>Returns when the stream may be deleted, if the entry is still current.</summary>
    private async Task WaitAsync(CatalogEntry entry, CancellationToken cancellationToken)
    {
        var (atMs, slackMs) = Expiry.Of(entry)!.Value;
        for (long leftMs; (leftMs = atMs - broker.Clock.GetUtcNow().ToUnixTimeMilliseconds() + slackMs) > 0;)
        {
            await Task.Delay(TimeSpan.FromMilliseconds(Math.Min(leftMs, SleepMsMax)), time, cancellationToken);
        }

        for (var version = broker.Version; IsReadOnly(entry.OwnerTopic); version = broker.Version)
        {
            await broker.WaitForChangeAsync(version, cancellationToken);
        }

        // A broker with a wrong clock or old metadata must not delete a stream. The job is retried.
        if ((broker.DeadlineRefusal ?? (await broker.TrySyncAsync() ? null : "No majority answers.")) is { } reason)
        {
            throw new ClusterLogException(ErrorCode.MetadataNotAvailable, reason);
        }

        if (IsReadOnly(entry.OwnerTopic))
        {
            throw new ClusterLogException(ErrorCode.ReadOnlyMirror, "The stream has become read-only.");
        }
    }

    private bool IsReadOnly(string topic) =>
        broker.DescribeReadOnly(topic) is not null || broker.DescribeTopic(topic) is { IsRestoring: true };
}
