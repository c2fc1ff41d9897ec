using ClusterLog.Client;
using ClusterLog.Gateways.Jobs;
using ClusterLog.Gateways.Sessions;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Catalog;
using ClusterLog.Redis.Streams;

namespace ClusterLog.Redis.Keys;

/// <summary>Deletes a stream when it expires, as the user who sent the EXPIRE, but never a mirror.</summary>
internal sealed class ExpiryJob(ILocalBroker broker, TimeProvider time) : IBackgroundJob
{
    /// <summary>The cluster time can be corrected, so it is read again after this long.</summary>
    private const long SleepMsMax = 60_000;

    public string Kind => Expiry.Kind;

    public bool IsNeeded(CatalogEntry entry) => Expiry.Of(entry) is not null;

    public async Task RunAsync(CatalogEntry entry, ClientLease lease, CancellationToken cancellationToken)
    {
        var (atMs, slackMs) = Expiry.Of(entry)!.Value;
        for (long leftMs; (leftMs = atMs - broker.Clock.GetUtcNow().ToUnixTimeMilliseconds() + slackMs) > 0;)
        {
            await Task.Delay(TimeSpan.FromMilliseconds(Math.Min(leftMs, SleepMsMax)), time, cancellationToken);
        }

        for (var version = broker.Version; broker.IsMirror(entry.OwnerTopic); version = broker.Version)
        {
            await broker.WaitForChangeAsync(version, cancellationToken);
        }

        // A broker with a wrong clock or old metadata must not delete a stream. The job is retried.
        if ((broker.DeadlineRefusal ?? (await broker.TrySyncAsync() ? null : "No majority answers.")) is { } reason)
        {
            throw new ClusterLogException(ErrorCode.MetadataNotAvailable, reason);
        }

        if (broker.IsMirror(entry.OwnerTopic))
        {
            throw new ClusterLogException(ErrorCode.ReadOnlyMirror, "The stream has become a mirror.");
        }

        if (broker.Catalog.Find(entry.Key)?.Version == entry.Version)
        {
            await StreamLookup.TryDeleteAsync(lease.Client, entry.OwnerTopic, cancellationToken);
        }
    }
}
