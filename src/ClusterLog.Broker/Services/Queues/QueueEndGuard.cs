using ClusterLog.Broker.Services.Groups;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Catalog;
using ClusterLog.Replication.Foundation;
using ClusterLog.Replication.Foundation.Features;

namespace ClusterLog.Broker.Services.Queues;

/// <summary>
/// Below <see cref="FeatureLevel.Letters"/> a queue cannot be retired, so its unsent dead letters end with it. This
/// delays its end until it owes none.
/// </summary>
internal sealed class QueueEndGuard(ClientServices services)
{
    /// <summary>Letters that can be stored take milliseconds, so a request waits about 2 s for them.</summary>
    private const int RetriesMax = 10;

    private static readonly TimeSpan RetryPause = TimeSpan.FromMilliseconds(200);

    /// <summary>False if the command may end a queue that owes dead letters.</summary>
    /// <param name="waits">Whether to give the letters a moment.</param>
    public async Task<bool> AllowsAsync(CatalogCommand command, bool waits, CancellationToken cancellationToken) =>
        FindEndedQueue(services.Metadata.Snapshot, command) is not { } queue
        || await IsClearAsync(queue, waits ? RetriesMax : 0, cancellationToken);

    /// <summary>Refuses to delete a queue that may owe dead letters, and cannot be retired.</summary>
    public async Task RequireDeletableAsync(SubscriptionInfo queue, CancellationToken cancellationToken)
    {
        // After a transient error, the client would try the other brokers, and one of 0.4.0 would delete the queue.
        if (!await IsClearAsync(queue, RetriesMax, cancellationToken))
        {
            // The text is short, because AMQP cuts it off at 255 bytes.
            throw new BrokerException(
                ErrorCode.FeatureLevelTooLow,
                $"Queue '{queue.Name}' may have unsent dead letters. Finish the upgrade, or purge it and let them "
                + $"reach '{queue.Settings.DeadLetterTopic}'. To give them up, set its dead.letter.topic=none and "
                + "failures.max=0.");
        }
    }

    private async Task<bool> IsClearAsync(SubscriptionInfo queue, int retries, CancellationToken cancellationToken)
    {
        var snapshot = services.Metadata.Snapshot;
        if (!RetirementRules.WouldLoseLetters(snapshot, queue) || LetterQueues.ReturnsDead(snapshot, queue))
        {
            return true;
        }

        for (var retry = 0; !await OwesNothingAsync(snapshot, queue, cancellationToken); retry++)
        {
            if (retry == retries)
            {
                return false;
            }

            await Task.Delay(RetryPause, services.Time, cancellationToken);
        }

        return true;
    }

    private async Task<bool> OwesNothingAsync(
        MetadataSnapshot snapshot, SubscriptionInfo queue, CancellationToken cancellationToken)
    {
        var probe = new OwedLetterProbe(services);
        if (probe.CanAsk(snapshot))
        {
            var owing = await probe.FindOwingAsync(snapshot, [queue], only: null, cancellationToken);
            return owing.Count == 0;
        }

        // Releases 0.3.0 and 0.4.0 report only the sum of a queue's unfinished records, and earlier ones nothing.
        if (snapshot.FeatureLevel < FeatureLevel.KafkaTools)
        {
            return false;
        }

        var partitions = snapshot.TopicsOf(queue).SelectMany(static topic => topic.Partitions);
        var counts = await new ShareLeaders(services).ReadAsync(queue.Id, partitions, cancellationToken);
        return Array.TrueForAll(counts, static count => count.Error == ErrorCode.None && count.Lag == 0);
    }

    private static SubscriptionInfo? FindEndedQueue(MetadataSnapshot snapshot, CatalogCommand command)
    {
        if (command is DeleteQueueCommand delete)
        {
            return snapshot.Subscriptions.GetValueOrDefault(delete.Name);
        }

        if (command is not AttachQueueCommand attach
            || Attachment.Of(attach.Entry) is not { Role: AttachmentRole.None } leaving
            || snapshot.Catalog.Find(leaving.Key) is not { } held
            || !snapshot.Subscriptions.TryGetValue(leaving.Queue, out var queue))
        {
            return null;
        }

        // Any consumer can turn out to be the last, because the others may be leaving at the same time.
        var mayEnd = queue.Settings.Policy.AutoDeletes is true || Attachment.Of(held).Role == AttachmentRole.Owner;
        return mayEnd ? queue : null;
    }
}
