using ClusterLog.Broker.State.Metadata;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Catalog;
using ClusterLog.Protocol.Redrives;
using ClusterLog.Protocol.Security;
using ClusterLog.Protocol.Text;
using ClusterLog.Replication.Foundation;
using ClusterLog.Replication.Foundation.Features;

namespace ClusterLog.Broker.Services.Admin;

/// <summary>Rejects a redrive job that could never run. Each request of the job is authorized as its user's.</summary>
internal static class RedriveRules
{
    public static bool IsAboutJob(CatalogChange change) =>
        change is { Action: CatalogAction.Put, Entry.Key.Kind: StoredRedrive.Kind };

    public static void Check(ServiceRequest request, CatalogEntry entry)
    {
        var (services, user) = (request.Services, request.Caller.Principal);
        request.Access.Subscription(entry.Key.Resource, AclOperation.Alter);
        FeatureGate.Require(FeatureLevel.QueueModel, "a redrive job", services.Metadata);
        if (services.Options.RunRedrive is null)
        {
            throw new BrokerException(ErrorCode.FeatureLevelTooLow, "Redrive jobs are not available on this broker.");
        }

        var job = StoredRedrive.Of(entry)
            ?? throw new BrokerException(ErrorCode.InvalidArgument, "The redrive job is malformed.");
        var hasAccount = user.IsAnonymous || services.Metadata.Snapshot.Security.Users.ContainsKey(user.Name);
        if (job.State <= RedriveState.Running && !hasAccount)
        {
            throw new BrokerException(ErrorCode.UnknownUser, $"{user} needs an account to start a redrive job.");
        }

        if (job.State <= RedriveState.Running && FindMirror(services.Metadata.Snapshot, entry, job) is { } mirror)
        {
            var message = mirror.Config.IsDemoted
                ? HeldLetters.DescribeDemoted(entry.Key.Resource, mirror.Config.Demotion)
                : HeldLetters.DescribeMirrored(entry.Key.Resource, mirror.Config.MirrorLink);
            throw new BrokerException(ErrorCode.ReadOnlyMirror, message);
        }
    }

    /// <summary>The audit detail of a change; null unless it puts a job.</summary>
    public static string? Describe(CatalogChange change)
    {
        if (change.Action != CatalogAction.Put || StoredRedrive.Of(change.Entry) is not { } job)
        {
            return null;
        }

        var name = $"job {change.Entry.Key.Name} of '{change.Entry.Key.Resource}'";
        return job switch
        {
            { State: RedriveState.Cancelling } => $"cancel redrive {name}",
            { IsMove: true } => $"start move {name}: {HumanFormat.Count(job.Total, "message")} to "
                + (job.Destination is { Length: > 0 } queue ? $"'{queue}'" : "their source queues"),
            _ => $"start redrive {name}: {HumanFormat.Count(job.Total, "dead letter")}"
                + (job.Copies ? ", as copies" : ""),
        };
    }

    /// <summary>Cancelling writes a listed job back, which must not lose a destination that the list hid.</summary>
    public static CatalogEntry KeepDestination(CatalogSnapshot catalog, CatalogEntry entry) =>
        entry.Key.Kind == StoredRedrive.Kind
        && StoredRedrive.Of(entry) is { Destination: NameFilter.Hidden, State: RedriveState.Cancelling } job
        && StoredRedrive.Of(catalog.Find(entry.Key)) is { } stored
            ? entry with { Value = (job with { Destination = stored.Destination }).Encode() }
            : entry;

    private static PartitionInfo? FindMirror(MetadataSnapshot snapshot, CatalogEntry entry, StoredRedrive job)
    {
        if (snapshot.Subscriptions.GetValueOrDefault(entry.Key.Resource) is not { } queue)
        {
            return null;
        }

        if (!job.IsMove)
        {
            return LetterQueues.FindMirror(snapshot, queue);
        }

        // A move takes from the queue itself, and writes to its destination or to the queues that feed it.
        var targets = snapshot.Subscriptions.Values.Where(one =>
            job.Destination.Length > 0 ? one.Name == job.Destination : one.Settings.DeadLetterTopic == queue.Topic);
        return FirstIfAllMirrors([queue]) ?? FirstIfAllMirrors(targets);

        PartitionInfo? FirstIfAllMirrors(IEnumerable<SubscriptionInfo> queues) => LetterQueues.FirstIfAllMirrors(
            queues.SelectMany(snapshot.TopicsOf).Select(static topic => topic.Partitions[0]));
    }
}
