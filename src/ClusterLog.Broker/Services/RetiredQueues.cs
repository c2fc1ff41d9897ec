using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.State.Queues;
using ClusterLog.Raft;
using ClusterLog.Replication.Foundation;
using ClusterLog.Replication.Foundation.Threads;

namespace ClusterLog.Broker.Services;

/// <summary>On the controller, deletes each retired queue once it owes no dead letters in any partition.</summary>
internal sealed class RetiredQueues(ClientServices services)
{
    private const int QueuesPerRoundMax = 256;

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
        var owing = await new OwedLetterProbe(services).FindOwingAsync(snapshot, queues, only: null, cancellationToken);
        return queues.FindAll(queue => !owing.Contains(queue.Id));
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
