using ClusterLog.Broker.Controllers.Queues;
using ClusterLog.Broker.State.Partitions;
using ClusterLog.Broker.State.Retention;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Batches;
using ClusterLog.Protocol.Messages;
using ClusterLog.Replication.Foundation;
using ClusterLog.Replication.Shards;

namespace ClusterLog.Broker.Services.Queues;

/// <summary>
/// Keeps a dead letter from redelivering or unparking another record that has taken its original's offset, as after the
/// topic was created again or a recovery lost the end of the log. Also keeps it from requeueing an original that would
/// not be delivered, because the client removes the letter next. Thread safe.
/// </summary>
internal sealed class RedriveCheck(ClientServices services)
{
    /// <summary>An original that expires within this time counts as expired: no worker might get it before.</summary>
    private const long ExpiryMarginMs = 1_000;

    /// <summary>The indexes of the items whose original is not stored now, or cannot be delivered again.</summary>
    /// <param name="priorities">Gets the priority of each original that was read, by offset.</param>
    /// <exception cref="BrokerException">The records or the letters cannot be read now.</exception>
    public async Task<HashSet<int>> FindMismatchesAsync(
        SubscribedPartition queue,
        IReadOnlyList<SettledItem> items,
        Dictionary<long, byte> priorities,
        CancellationToken cancellationToken)
    {
        var expected = await CollectAsync(queue, items, cancellationToken);
        var requeued = items.Where(static item => item is { Verb: SettleVerb.Redeliver, Offset: >= 0 })
            .Select(static item => item.Offset).ToList();
        var (next, ttlEnd) = requeued.Count == 0 ? default : await ReadQueueAsync(queue, requeued.Min());
        var expiredAt = services.Clock.ConfirmedMs + ExpiryMarginMs;
        HashSet<long> undeliverable = [.. requeued.Where(offset => offset < ttlEnd)];
        HashSet<(long Offset, long Fingerprint)> stored = [];
        await RecordScanner.ScanAsync(
            services.ColdFetches.Leases,
            queue.Partition,
            expected.Select(one => items[one.Index].Offset).Concat(requeued),
            (offset, batch, record) =>
            {
                // A letter without a copy has its batch's timestamp. A letter of such a letter has that record's.
                stored.Add((offset, RecordFingerprint.OfTimestamp(batch.MaxTimestamp)));
                if (record is { } found)
                {
                    stored.Add((offset, RecordFingerprint.OfTimestamp(found.Timestamp)));
                    stored.Add((offset, RecordFingerprint.Of(found.Timestamp, found.Key, found.Value, found.Headers)));
                    priorities[offset] = found.Delivery.Priority;

                    // A re-created or rewound subscription has yet to filter the record.
                    if ((found.Delivery.ExpiresAt > 0 && found.Delivery.ExpiresAt <= expiredAt)
                        || (offset >= next && queue.Subscription.Filter?.Matches(found) == false))
                    {
                        undeliverable.Add(offset);
                    }
                }
            });
        return
        [
            .. expected.Where(one => !stored.Contains((items[one.Index].Offset, one.Fingerprint)))
                .Select(static one => one.Index),
            .. items.Index()
                .Where(one => one.Item.Verb == SettleVerb.Redeliver && undeliverable.Contains(one.Item.Offset))
                .Select(static one => one.Index),
        ];
    }

    /// <summary>The subscription's next new offset, and where the records end that have outlived its TTL.</summary>
    private Task<(long Next, long TtlEnd)> ReadQueueAsync(SubscribedPartition queue, long first)
    {
        var (subscription, ttlMs) = (queue.Subscription, queue.Subscription.Settings.Policy.TtlMs);
        if (ttlMs is null && subscription.Filter is null)
        {
            return Task.FromResult((0L, 0L));
        }

        return new LeaderWork<Partition, (long, long)>(queue.Partition.Group, Read)
            .PostAsync(services.Shards, services.Time.GetMilliseconds() + services.CommitTimeout(0));

        (long, long) Read(Partition partition)
        {
            var next = partition.Queues.Table.Find(subscription.Id)?.Next ?? 0;
            if (ttlMs is not { } ttl)
            {
                return (next, 0);
            }

            // Append times are late by up to a step, and the newest records have none yet. The sweep is more exact.
            var lifeMs = ttl - ExpiryMarginMs - partition.Ages.StepMilliseconds;
            var cutoff = Excess.CutoffOf(lifeMs, services.Clock.ConfirmedMs);
            var from = Math.Max(first, partition.StartOffset);
            return (next, lifeMs <= 0 ? long.MaxValue : partition.Ages.SkipOlder(from, cutoff));
        }
    }

    /// <summary>
    /// The fingerprints that each item's record must have. Older clients send none, but hold leases on the letters
    /// that they redrive. If several of those name one offset, the request may be for any, so all must match.
    /// </summary>
    private async Task<List<(int Index, long Fingerprint)>> CollectAsync(
        SubscribedPartition queue, IReadOnlyList<SettledItem> items, CancellationToken cancellationToken)
    {
        List<(int Index, long Fingerprint)> expected = [];
        List<int> unidentified = [];
        foreach (var (index, item) in items.Index().Where(static one => one.Item.Offset >= 0))
        {
            // Without parking a Drop has no effect, so a purge need not read its originals.
            var hasEffect = item.Verb == SettleVerb.Redeliver
                || (item.Verb == SettleVerb.Drop && queue.Subscription.Settings.IsParking);
            if (hasEffect && item.Fingerprint != RecordFingerprint.None)
            {
                expected.Add((index, item.Fingerprint));
            }
            else if (item is { Verb: SettleVerb.Redeliver, Count: 1 })
            {
                unidentified.Add(index);
            }
        }

        if (unidentified.Count > 0)
        {
            long[] offsets = [.. unidentified.Select(index => items[index].Offset)];
            var letters = await services.LeasedLetters.FindAsync(
                queue.Partition, queue.Subscription, offsets, cancellationToken);
            expected.AddRange(
                unidentified.SelectMany(index => letters[items[index].Offset].Select(one => (index, one))));
        }

        return expected;
    }
}
