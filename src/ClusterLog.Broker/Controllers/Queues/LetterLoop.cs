using System.Text;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Protocol.Batches;
using ClusterLog.Replication.Foundation.Features;

namespace ClusterLog.Broker.Controllers.Queues;

/// <summary>
/// Ends the loop of pattern subscriptions that match each other's dead-letter topics. A letter of a letter names the
/// subscriptions in which it has failed before, and none of them copies it a second time. Pure.
/// </summary>
internal static class LetterLoop
{
    /// <summary>The names of the earlier subscriptions, oldest first, separated by commas.</summary>
    public const string Header = DeadLetter.Prefix + "earlier";

    /// <summary>The oldest names are left out beyond this length.</summary>
    private const int HeaderLengthMax = 1 << 10;

    /// <summary>The header for the letter of a letter. Only a pattern starts it.</summary>
    public static RecordHeader? HeaderFor(in BatchRecord record, bool isOfPattern)
    {
        if (record.Headers.Length == 0 || DeadLetter.SourceOf(record) is not { Length: > 0 } source)
        {
            return null;
        }

        var earlier = EarlierOf(record);
        if (earlier.Length == 0 && !isOfPattern)
        {
            return null;
        }

        var text = string.Join(',', earlier.Where(name => name != source).Append(source));
        if (text.Length > HeaderLengthMax)
        {
            var comma = text.IndexOf(',', text.Length - HeaderLengthMax - 1);
            text = comma < 0 ? string.Empty : text[(comma + 1)..];
        }

        return new RecordHeader(Header, Encoding.UTF8.GetBytes(text));
    }

    /// <summary>
    /// The subscription whose letter a record is; null for other records. Any producer can set a letter's headers, but
    /// only brokers write with a subscription's producer ids.
    /// </summary>
    /// <param name="producerId">Of the record's batch.</param>
    public static SubscriptionInfo? FindWriter(in BatchRecord record, long producerId, MetadataSnapshot metadata)
    {
        if (record.Headers.Length == 0
            || !metadata.Subscriptions.TryGetValue(DeadLetter.SourceOf(record), out var writer))
        {
            return null;
        }

        var isOwn = producerId >= writer.ProducerIds && producerId < writer.ProducerIds + writer.ProducerIdCount;
        return isOwn ? writer : null;
    }

    /// <summary>Whether a dead record has failed here before, and has come back as another pattern's letter.</summary>
    /// <param name="producerId">Of the record's batch.</param>
    public static LoopEnd FindEnd(in BatchRecord record, long producerId, DeadRecords dead, MetadataSnapshot metadata)
    {
        // Applications retry on purpose through a subscription that names a dead-letter topic.
        if (dead.Subscription.Patterns is null
            || FindWriter(record, producerId, metadata) is not { Patterns: not null }
            || !EarlierOf(record).Contains(dead.Subscription.FormerName))
        {
            return LoopEnd.None;
        }

        if (!dead.Partition.Config.DeletesAcked)
        {
            return LoopEnd.StaysInTopic;
        }

        // This may be the only copy that is left. A topic that keeps the next letter ends the loop one step later.
        var settings = dead.Subscription.Settings;
        if (metadata.Topics.GetValueOrDefault(settings.DeadLetterTopic)?.Config.DeletesAcked != true)
        {
            return LoopEnd.None;
        }

        // A discarded record would die again at once, without any worker.
        var canRetry = settings.Policy.DeadLettersDiscards is not true
            && metadata.FeatureLevel >= FeatureLevel.StreamLifecycle;
        return canRetry ? LoopEnd.StaysInQueue : LoopEnd.None;
    }

    private static string[] EarlierOf(in BatchRecord record)
    {
        // No broker writes a longer one.
        var value = Array.Find(record.Headers, static header => header.Key == Header).Value.GetValueOrDefault();
        return value.IsEmpty || value.Length > HeaderLengthMax ? [] : Encoding.UTF8.GetString(value.Span).Split(',');
    }
}
