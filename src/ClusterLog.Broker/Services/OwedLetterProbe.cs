using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.State.Partitions;
using ClusterLog.Protocol.Serialization;
using ClusterLog.Raft;
using ClusterLog.Replication.Foundation;
using ClusterLog.Replication.Foundation.Features;
using ClusterLog.Replication.Peers;
using ClusterLog.Replication.Shards;

namespace ClusterLog.Broker.Services;

/// <summary>
/// Asks the leaders of partitions whether queues owe dead letters. Thread safe.
/// <code>
/// request   [118, [[group, subscription id, isRetired] ...]]
/// response  [[isClear ...]]      in the order of the request; false also if that is unknown
/// </code>
/// </summary>
internal sealed class OwedLetterProbe(ClientServices services)
{
    public static readonly PeerCall<OwedRequest, OwedResponse> Call = new(118);

    private const int PartitionsPerRequest = 256;
    private const int TimeoutMs = 2_000;

    /// <summary>False while a broker runs 0.4.0 or earlier, which lacks the call.</summary>
    public bool CanAsk(MetadataSnapshot snapshot) => snapshot.Brokers.Values.All(
        broker => broker.BrokerId == services.Options.BrokerId || broker.Levels.Contains(FeatureLevel.Letters));

    /// <summary>The ids of the queues that owe letters, or whose leaders have not shown that they owe none.</summary>
    /// <param name="only">Limits the question to the partitions of one topic.</param>
    public async Task<HashSet<LogIndex>> FindOwingAsync(
        MetadataSnapshot snapshot,
        IEnumerable<SubscriptionInfo> queues,
        TopicInfo? only,
        CancellationToken cancellationToken)
    {
        if (!CanAsk(snapshot))
        {
            return [.. queues.Select(static queue => queue.Id)];
        }

        OwingQueue[] asked =
        [
            .. from queue in queues
               from topic in only is null ? snapshot.TopicsOf(queue) : [only]
               from partition in topic.Partitions
               select new OwingQueue(partition.Group, queue.Id, queue.Settings.IsRetired),
        ];
        var call = services.LeaderPaths.For(Call, AnswerAsync, TimeSpan.FromMilliseconds(TimeoutMs));
        var answers = await call.AskEachAsync(
            asked,
            static queue => queue.Group,
            static led => led.Chunk(PartitionsPerRequest).Select(static some => (new OwedRequest(some), some.Length)),
            static response => response.IsClear,
            missing: false,
            cancellationToken);
        return [.. asked.Where((_, index) => !answers[index]).Select(static queue => queue.Subscription)];
    }

    public async Task<OwedResponse> AnswerAsync(OwedRequest request) =>
        new(await Task.WhenAll(request.Queues.Select(IsClearHereAsync)));

    private async Task<bool> IsClearHereAsync(OwingQueue asked)
    {
        if (services.Metadata.Snapshot.ByGroup.GetValueOrDefault(asked.Group) is not { IsInternal: false })
        {
            return false;
        }

        try
        {
            return await new LeaderWork<Partition, bool>(asked.Group, IsClear)
                .PostAsync(services.Shards, services.Time.GetMilliseconds() + TimeoutMs);
        }
        catch (BrokerException)
        {
            // Another broker leads, and is asked next time.
            return false;
        }

        // Until it knows that the queue is retired, a leader takes further records and rejections.
        bool IsClear(Partition partition) =>
            partition.Address.FindSubscription(asked.Subscription) is { } queue
            && queue.Settings.IsRetired == asked.IsRetired
            && !partition.Queues.Owed.AreAny(queue);
    }
}

[WireRecord]
internal sealed partial record OwedRequest(IReadOnlyList<OwingQueue> Queues) : IPeerMessage<OwedRequest>;

[WireRecord]
internal readonly partial record struct OwingQueue(GroupId Group, LogIndex Subscription, bool IsRetired);

[WireRecord]
internal sealed partial record OwedResponse(IReadOnlyList<bool> IsClear) : IPeerMessage<OwedResponse>;
