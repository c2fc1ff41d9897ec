using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.State.Partitions;
using ClusterLog.Broker.State.Queues;
using ClusterLog.Protocol.Serialization;
using ClusterLog.Raft;
using ClusterLog.Replication.Foundation;
using ClusterLog.Replication.Foundation.Threads;
using ClusterLog.Replication.Peers;
using ClusterLog.Replication.Shards;

namespace ClusterLog.Broker.Services;

/// <summary>
/// Asks the leaders of partitions whether a queue owes dead letters. On the controller, it deletes each retired queue
/// once all of them have said no.
/// <code>
/// request   [118, [[group, subscription id, isRetired] ...]]
/// response  [[isClear ...]]      in the order of the request; false also if that is unknown
/// </code>
/// </summary>
internal sealed class RetiredQueues(ClientServices services)
{
    public static readonly PeerCall<OwedRequest, OwedResponse> Call = new(118);

    private const int QueuesPerRoundMax = 256;
    private const int PartitionsPerRequest = 256;
    private const int TimeoutMs = 2_000;

    /// <summary>A queue can wait for days, and each question wakes its partitions.</summary>
    private const long PauseMsMax = 30_000;

    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(250);

    private Dictionary<LogIndex, Watched> _watched = [];
    private object? _source;
    private volatile string[] _warnings = [];

    /// <summary>For the controller's status: retired queues that cannot end by themselves. Thread safe.</summary>
    public IReadOnlyList<string> Warnings => _warnings;

    public Rounds CreateRounds() => new(Interval, services.Time, RunOnceAsync, services.Logger.ReaperFailed);

    /// <summary>
    /// Whether a queue that a user deletes must be retired first. The letters of records that have died are no part of
    /// what the user gives up. Thread safe.
    /// </summary>
    public async Task<bool> MustRetireAsync(
        MetadataSnapshot snapshot, SubscriptionInfo queue, CancellationToken cancellationToken)
    {
        if (!RetirementRules.CanRetire(snapshot, queue) || LetterQueues.ReturnsDead(snapshot, queue))
        {
            return false;
        }

        return await FindClearAsync(snapshot, [queue], cancellationToken) is [];
    }

    /// <summary>One call at a time.</summary>
    public async Task RunOnceAsync(CancellationToken cancellationToken)
    {
        var snapshot = services.Metadata.Snapshot;
        if (!services.Metadata.IsLeader || !services.Metadata.HasCaughtUp)
        {
            _warnings = [];
            return;
        }

        var now = services.Time.GetMilliseconds();
        Follow(snapshot, now);
        var due = _watched.Values.Where(watched => watched.AskAt <= now).OrderBy(static watched => watched.AskAt);
        List<SubscriptionInfo> queues = [];
        foreach (var watched in due.Take(QueuesPerRoundMax).ToList())
        {
            watched.AskAt = now + Math.Min(PauseMsMax, (now - watched.Since) / 8);
            queues.Add(snapshot.Subscriptions[watched.Name]);
        }

        var clear = await FindClearAsync(snapshot, queues, cancellationToken);
        queues.ForEach(queue => _watched[queue.Id].IsOwing = !clear.Contains(queue));
        _warnings = DescribeStuck(snapshot);
        await Task.WhenAll(clear.Select(queue => DeleteAsync(queue, cancellationToken)));
    }

    public async Task<OwedResponse> AnswerAsync(OwedRequest request) =>
        new(await Task.WhenAll(request.Queues.Select(IsClearHereAsync)));

    /// <summary>A missing topic may be about to be created again, so only a user can give the letters up.</summary>
    private string[] DescribeStuck(MetadataSnapshot snapshot)
    {
        var stuck = _watched.Values.Where(static watched => watched.IsOwing)
            .Select(watched => snapshot.Subscriptions[watched.Name])
            .Where(queue => LetterQueues.ParksDead(snapshot, queue))
            .ToList();
        if (stuck.MinBy(static queue => queue.Id) is not { } oldest)
        {
            return [];
        }

        var others = stuck.Count > 1 ? $" (one of {stuck.Count} such queues)" : string.Empty;
        return
        [
            $"the deleted queue {oldest.FormerName} keeps dead letters whose topic does not exist{others}: see "
            + $"'clusterlog queue describe {oldest.Name}', or discard them with "
            + $"'clusterlog queue delete {oldest.Name}'",
        ];
    }

    private void Follow(MetadataSnapshot snapshot, long now)
    {
        if (!ReferenceEquals(_source, snapshot.Subscriptions))
        {
            _source = snapshot.Subscriptions;
            _watched = snapshot.Subscriptions.Values.Where(static queue => queue.Settings.IsRetired).ToDictionary(
                static queue => queue.Id, queue => _watched.GetValueOrDefault(queue.Id) ?? new(queue.Name, now));
        }
    }

    /// <summary>The queues that owe nothing in any partition.</summary>
    private async Task<List<SubscriptionInfo>> FindClearAsync(
        MetadataSnapshot snapshot, List<SubscriptionInfo> queues, CancellationToken cancellationToken)
    {
        // A mirror's queue is deleted by its link, and a restored one has yet to get its state.
        queues = queues.FindAll(queue =>
            !snapshot.TopicsOf(queue).Any(static topic => topic.Config.IsReadOnly || topic.Config.IsRestoring));
        OwingQueue[] asked =
        [
            .. from queue in queues
               from topic in snapshot.TopicsOf(queue)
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
        var owing = asked.Where((_, index) => !answers[index]).Select(static queue => queue.Subscription).ToHashSet();
        return queues.FindAll(queue => !owing.Contains(queue.Id));
    }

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

    private async Task DeleteAsync(SubscriptionInfo queue, CancellationToken cancellationToken)
    {
        try
        {
            var delete = new DeleteQueueCommand(queue.Name, queue.Id, IfIdle: false);
            await services.MetadataService.ProposeAsync(delete, cancellationToken);
        }
        catch (BrokerException)
        {
            // A later round, or the next controller, tries again.
        }
    }

    private sealed record Watched(string Name, long Since)
    {
        public long AskAt { get; set; } = Since;

        public bool IsOwing { get; set; }
    }
}

[WireRecord]
internal sealed partial record OwedRequest(IReadOnlyList<OwingQueue> Queues) : IPeerMessage<OwedRequest>;

[WireRecord]
internal readonly partial record struct OwingQueue(GroupId Group, LogIndex Subscription, bool IsRetired);

[WireRecord]
internal sealed partial record OwedResponse(IReadOnlyList<bool> IsClear) : IPeerMessage<OwedResponse>;
