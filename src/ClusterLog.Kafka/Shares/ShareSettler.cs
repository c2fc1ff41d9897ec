using ClusterLog.Broker.Services;
using ClusterLog.Broker.Services.Queues;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.State.Queues;
using ClusterLog.Kafka.Connections;
using ClusterLog.Kafka.Wire;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Messages;
using ClusterLog.Replication.Foundation;

namespace ClusterLog.Kafka.Shares;

/// <summary>Translates acknowledgements, and the end of a session, into calls of the settle service.</summary>
internal sealed class ShareSettler(ClientServices services)
{
    /// <summary>How long a release waits for its commit. If it fails, the leases expire.</summary>
    private const int ReleaseTimeoutMs = 2000;

    private const int SubscriptionBackoff = -1;

    private readonly SettleService _settler = new(services);

    /// <summary>Applies a request's acknowledgements. The results list every partition that it names.</summary>
    public async Task<ShareResults> AcknowledgeAsync(
        KafkaRequest request, ShareSession session, ShareTopic[] topics, bool renews)
    {
        var results = new ShareResults(request);
        List<(SharePartition Key, AcknowledgedRange[] Ranges)> acknowledged = [];
        foreach (var (id, partitions) in topics)
        {
            foreach (var (index, ranges) in partitions)
            {
                results.Of(new(id, index));
                acknowledged.AddRange(ranges.Length > 0 ? [(new(id, index), ranges)] : []);
            }
        }

        var outcomes = await acknowledged.MapAsync(one => request.RunAsync(ErrorOf, call =>
        {
            var (error, message, target) = ShareTarget.Find(call, session.Group, one.Key);
            results.LockMs = error == KafkaError.None
                ? (int)target.Subscription.Settings.LeaseMs
                : throw new KafkaErrorException(error, message!);
            return AcknowledgeAsync(call, session, target, one.Ranges, renews);
        }));
        foreach (var (one, outcome) in acknowledged.Zip(outcomes).Where(static pair => pair.Second.Error != default))
        {
            results.Of(one.Key).Acknowledge = (outcome.Error, outcome.Message);
        }

        return results;
    }

    /// <summary>Ends the leases of a closed session. As in Kafka, that counts toward the delivery limit.</summary>
    public async Task ReleaseAsync(KafkaRequest request, ShareSession session, string reason)
    {
        // It is not the records' fault if the broker stops.
        var verb = services.IsStopping ? SettleVerb.Release : SettleVerb.Fail;
        session.RemoveExpired(services.Time.GetMilliseconds());
        await ReleaseMovedAsync(request, session);
        await session.ListHeld().MapAsync(key => request.RunAsync(ErrorOf, call =>
        {
            var items = session.Find(key).Select(lease => ItemOf(lease, verb, delayMs: 0, reason));
            return ShareTarget.Find(call, session.Group, key) is { Error: KafkaError.None, Value: var target }
                ? SettleAsync(call, session.Group, target, [.. items], ReleaseTimeoutMs)
                : Task.CompletedTask;
        }));
    }

    /// <summary>
    /// Releases the session's records in partitions that have another leader now. Their leases have moved with the
    /// partition, but clients do not acknowledge them there, because Kafka's locks end with the leadership.
    /// </summary>
    public async Task ReleaseMovedAsync(KafkaRequest request, ShareSession session)
    {
        await session.ListHeld().MapAsync(ReleaseThereAsync);

        async Task<Outcome<bool>> ReleaseThereAsync(SharePartition key)
        {
            if (ShareTarget.FindPartition(services, key) is not { } partition
                || services.OtherBroker(services.Leaders.LeaderOf(partition.Group).Leader) is not { } leader
                || partition.FindShared(session.Group) is not { } subscription
                || session.Find(key) is not { Length: > 0 } held)
            {
                return default;
            }

            Array.ForEach(held, lease => session.Remove(key, lease));
            var items = Array.ConvertAll(held, static lease => ItemOf(lease, SettleVerb.Release));
            return await request.CallAsync(ErrorOf, call =>
            {
                call.ShareGroup = session.Group;
                return _settler.TryReleaseOnAsync(
                    call, leader.BrokerId, new(partition, subscription), items, ReleaseTimeoutMs);
            });
        }
    }

    /// <summary>Ends the leases of records that a fetch does not send.</summary>
    public Task AbandonAsync(KafkaRequest request, string group, ShareTarget target, SettledItem[] items) =>
        request.RunAsync(ErrorOf, call => SettleAsync(call, group, target, items, ReleaseTimeoutMs));

    public static SettledItem ItemOf(HeldLease lease, SettleVerb verb, int delayMs = 0, string reason = "") =>
        new(lease.First, lease.Count, lease.Token, verb, delayMs, reason);

    private static KafkaError ErrorOf(ErrorCode code) =>
        code == ErrorCode.RequestTimedOut ? KafkaError.RequestTimedOut : ShareTarget.ErrorOf(code);

    private static SettledItem ItemOf(HeldLease lease, AcknowledgeType type, SubscriptionSettings rules) => type switch
    {
        AcknowledgeType.Renew => ItemOf(lease, SettleVerb.Extend, (int)rules.LeaseMs),
        AcknowledgeType.Release => ItemOf(lease, SettleVerb.Fail, SubscriptionBackoff, "released by a share consumer"),
        AcknowledgeType.Reject => ItemOf(lease, SettleVerb.Reject, reason: "rejected by a share consumer"),
        _ => ItemOf(lease, SettleVerb.Ack),
    };

    /// <summary>Settles the records that are still held even if others are not, which avoids duplicates.</summary>
    private async Task AcknowledgeAsync(
        KafkaCall call, ShareSession session, ShareTarget target, AcknowledgedRange[] ranges, bool renews)
    {
        var settings = target.Subscription.Settings;
        var allowsRenew = renews && GroupSettings.Of(services.Metadata.Snapshot, session.Group).AllowsRenew;
        List<SettledItem> items = [];
        string? problem = null;
        foreach (var (first, end, type) in Acknowledgements.Parse(ranges, renews))
        {
            if (type == AcknowledgeType.Renew && !allowsRenew)
            {
                problem ??= "The group's share.renew.acknowledge.enable is false.";
                continue;
            }

            var held = session.Find(target.Key, first, end);
            items.AddRange(held.Select(lease => ItemOf(lease, type, settings)));
            if (type != AcknowledgeType.Gap && held.Sum(static lease => (long)lease.Count) < end - first)
            {
                problem ??= NotHeld(first, end);
            }
        }

        var errors = await SettleAsync(call, session.Group, target, [.. items], timeoutMs: 0);
        var renewedUntil = services.Time.GetMilliseconds() + settings.LeaseMs;
        foreach (var (item, error) in items.Zip(errors))
        {
            var lease = new HeldLease(item.Offset, item.Offset + item.Count, item.Token, renewedUntil);
            problem ??= error == ErrorCode.None ? null : NotHeld(lease.First, lease.End);
            if (item.Verb == SettleVerb.Extend && error == ErrorCode.None)
            {
                session.TryHold(target.Key, [lease]);
            }
            else
            {
                session.Remove(target.Key, lease);
            }
        }

        if (problem is not null)
        {
            throw new KafkaErrorException(KafkaError.InvalidRecordState, problem);
        }

        string NotHeld(long first, long end) =>
            $"The member does not hold all of offsets {first} to {end - 1} of {target.Partition}. "
            + "Their lock has expired, or they were acknowledged already.";
    }

    private async Task<List<ErrorCode>> SettleAsync(
        KafkaCall call, string group, ShareTarget target, SettledItem[] items, int timeoutMs)
    {
        call.ShareGroup = group;
        var partition = new PartitionKey(target.Partition.Topic, target.Key.Index, target.Key.TopicId);
        List<ErrorCode> errors = [];
        foreach (var chunk in items.Chunk(PartitionQueues.ChangesMax))
        {
            // Without a dead-letter topic a rejected record is dropped, as Kafka does.
            var name = target.Subscription.Name;
            var settled = await RejectedRecords.PrepareAsync(
                call, name, partition.Topic, chunk, discards: true, timeoutMs);
            var result = await _settler.SettleAsync(call, name, partition, settled, timeoutMs);
            RejectedRecords.CountDiscarded(call, chunk, settled, result.Errors);
            errors.AddRange(result.Errors);
        }

        return errors;
    }
}
