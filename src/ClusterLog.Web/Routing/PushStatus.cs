using ClusterLog.Client;
using ClusterLog.Protocol.Catalog;
using ClusterLog.Protocol.Push;
using ClusterLog.Web.Queues;

namespace ClusterLog.Web.Routing;

/// <summary>A pushed subscription, and how its deliveries are going.</summary>
/// <param name="Owner">The user whose rights the deliveries use.</param>
/// <param name="LastError">The last failure since the options were set.</param>
internal sealed record PushStatus(
    string Subscription,
    string Owner,
    PushOptions Options,
    PushState State,
    long Depth,
    long? DeadLetters,
    string? LastError,
    DateTimeOffset? LastErrorAt)
{
    private static readonly TimeSpan StallAge = TimeSpan.FromSeconds(30);

    public static async Task<IReadOnlyList<PushStatus>> ListAsync(Admin admin, CancellationToken cancellationToken)
    {
        var targets = await admin.Catalog.ListAsync(PushTarget.Kind, cancellationToken);
        if (targets.Count == 0)
        {
            return [];
        }

        var failures = CatalogSnapshot.Of([.. await admin.Catalog.ListAsync(PushFailure.Kind, cancellationToken)]);
        var queues = (await admin.ListSubscriptionsAsync(cancellationToken)).ToDictionary(static one => one.Name);
        return
        [
            .. from entry in targets
               let target = PushTarget.Decode(entry.Value)
               let queue = queues.GetValueOrDefault(entry.Key.Resource)
               where target is not null && queue is not null
               let failure = FailureOf(entry)
               select new PushStatus(
                   queue.Name,
                   entry.Writer,
                   PushAdmin.OptionsOf(target),
                   StateOf(queue),
                   new QueueFigures(queue.Partitions).Depth,
                   queue.DeadLetters,
                   failure?.Message,
                   failure?.At),
        ];

        PushFailure? FailureOf(CatalogEntry target) =>
            failures.Find(PushFailure.KeyOf(target.Key.Resource)) is { } stored
            && PushFailure.Decode(stored.Value) is { } failure
            && failure.TargetVersion == target.Version
                ? failure
                : null;
    }

    /// <exception cref="ArgumentException">It is not an absolute URL.</exception>
    public static Uri ParseUrl(string text) => Uri.TryCreate(text.Trim(), UriKind.Absolute, out var url)
        ? url
        : throw new ArgumentException("The URL must start with http:// or https:// and a host.");

    private static PushState StateOf(SubscriptionDescription queue) => queue.Partitions switch
    {
        _ when queue.IsPaused => PushState.Paused,
        var all when all.Any(static one => one.Retrying > 0)
            || all.Sum(static one => one.LastMinute.Failed - one.LastMinute.Acked) > 0 => PushState.Failing,
        var all when all.Any(static one => one.InFlight + one.LastMinute.Delivered > 0) => PushState.Delivering,
        var all when all.Any(static one => one.Ready > 0 && one.TimeLag > StallAge) => PushState.Stalled,
        _ => PushState.Idle,
    };
}

/// <summary>What a pushed subscription did in the last minute.</summary>
internal enum PushState
{
    Idle,
    Delivering,
    Paused,

    /// <summary>Records await a retry, or more requests failed than succeeded.</summary>
    Failing,

    /// <summary>Records have been waiting, and none was sent.</summary>
    Stalled,
}
