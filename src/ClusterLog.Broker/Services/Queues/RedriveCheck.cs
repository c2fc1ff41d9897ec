using ClusterLog.Broker.Controllers.Queues;
using ClusterLog.Broker.Foundation;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Batches;
using ClusterLog.Protocol.Messages;

namespace ClusterLog.Broker.Services.Queues;

/// <summary>
/// Keeps a dead letter from redelivering or unparking another record that has taken its original's offset, as after the
/// topic was created again or a recovery lost the end of the log. Thread safe.
/// </summary>
internal sealed class RedriveCheck(ClientServices services)
{
    /// <summary>The indexes of the items whose dead letter does not match the record that is stored now.</summary>
    /// <exception cref="BrokerException">The records or the letters cannot be read now.</exception>
    public async Task<HashSet<int>> FindMismatchesAsync(
        SubscribedPartition queue, IReadOnlyList<SettledItem> items, CancellationToken cancellationToken)
    {
        var expected = await CollectAsync(queue, items, cancellationToken);
        HashSet<(long Offset, long Fingerprint)> stored = [];
        await RecordScanner.ScanAsync(
            services.ColdFetches.Leases,
            queue.Partition,
            expected.Select(one => items[one.Index].Offset),
            (offset, batch, record) =>
            {
                // A letter without a copy has its batch's timestamp. A letter of such a letter has that record's.
                stored.Add((offset, RecordFingerprint.OfTimestamp(batch.MaxTimestamp)));
                if (record is { } found)
                {
                    stored.Add((offset, RecordFingerprint.OfTimestamp(found.Timestamp)));
                    stored.Add((offset, RecordFingerprint.Of(found.Timestamp, found.Key, found.Value, found.Headers)));
                }
            });
        return
        [
            .. expected.Where(one => !stored.Contains((items[one.Index].Offset, one.Fingerprint)))
                .Select(static one => one.Index),
        ];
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
