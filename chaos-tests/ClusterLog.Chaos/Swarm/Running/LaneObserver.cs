using ClusterLog.Chaos.Swarm.Clients;
using ClusterLog.Chaos.Swarm.Ledgers;
using ClusterLog.Client;
using ClusterLog.Protocol;

namespace ClusterLog.Chaos.Swarm.Running;

/// <summary>Finds out what the brokers hold of a lane.</summary>
internal sealed class LaneObserver(LaneContext lane, ClusterLogClient client)
{
    /// <summary>Notes when records leave the start of their partitions, so that an early deletion shows.</summary>
    public async Task WatchStartsAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            await lane.WaitAsync(1_000, cancellationToken);
            try
            {
                var topic = await client.Admin.DescribeTopicAsync(lane.Topic, cancellationToken);
                foreach (var partition in topic.Partitions)
                {
                    if (partition.EarliestOffset is { Value: > 0 } earliest)
                    {
                        lane.Ledger.OnStart(partition.Partition, earliest.Value);
                    }
                }
            }
            catch (ClusterLogException)
            {
                // A fault is under way. A later look only makes the ledger more lenient.
            }
        }
    }

    /// <exception cref="ClusterLogException">Some part could not be read.</exception>
    public async Task<Observation> ObserveAsync(CancellationToken cancellationToken)
    {
        var stored = new Dictionary<int, int>();
        await foreach (var record in client.ConsumeAsync(NativeClients.FromStart(lane.Topic, true), cancellationToken))
        {
            if (Inspect("the topic", record, NativeClients.PositionOf(record)) is { } id)
            {
                stored[id] = stored.GetValueOrDefault(id) + 1;
            }
        }

        var queues = new Dictionary<Account, Observation.QueueState>();
        foreach (var queue in lane.Ledger.Read(static ledger => ledger.Queues.ToList()))
        {
            queues[queue] = await ObserveAsync(queue, cancellationToken);
        }

        // Only a record that is stored twice needs this explanation.
        var hadLeaderChange = stored.Values.Any(static count => count > 1)
            && await HadLeaderChangeAsync(cancellationToken);
        return new Observation(lane.Ledger.Now, stored, queues) { HadLeaderChange = hadLeaderChange };
    }

    // The names of a lane's other topics, such as its delay queue, begin with that of its topic.
    private async Task<bool> HadLeaderChangeAsync(CancellationToken cancellationToken)
    {
        var status = await client.Admin.GetClusterStatusAsync(cancellationToken);
        return status.Groups.Any(group =>
            group.Term > 1 && group.Topic?.StartsWith(lane.Topic, StringComparison.Ordinal) is true);
    }

    private async Task<Observation.QueueState> ObserveAsync(Account queue, CancellationToken cancellationToken)
    {
        var description = await client.Admin.DescribeSubscriptionAsync(queue.Name, cancellationToken);
        var partitions = description.Partitions;
        var redriven = await ReleaseAsync(queue, description, cancellationToken);

        var letters = new HashSet<int>();
        try
        {
            await foreach (var letter in client.Admin.ReadDeadLettersAsync(queue.Name, cancellationToken))
            {
                if (Inspect($"the dead letters of {queue}", letter, position: null) is { } id)
                {
                    letters.Add(id);
                }
            }
        }
        catch (ClusterLogException error) when (error.Code is ErrorCode.InvalidArgument or ErrorCode.UnknownTopic)
        {
            // It has no dead-letter topic.
        }

        if (redriven is { Redriven: 0, Gone: > 0 })
        {
            await PurgeAsync(queue, letters, cancellationToken);
        }

        var unfinished = description.Unanswered.Count
            + partitions.Sum(static at => at.Ready + at.InFlight + at.Retrying + at.Dead + at.Parked);
        var delayed = partitions.Sum(static at => at.Delayed + at.Uninspected);
        return new(letters, unfinished, delayed, string.Join("; ", partitions.Select(Describe)));
    }

    // A pause and parked keys last until an operator ends them.
    private async Task<RedriveResult?> ReleaseAsync(
        Account queue, SubscriptionDescription state, CancellationToken cancellationToken)
    {
        if (state.IsPaused)
        {
            await client.Admin.ResumeSubscriptionAsync(queue.Name, cancellationToken);
        }

        if (state.Partitions.Any(static partition => partition.Parked > 0))
        {
            lane.Ledger.Begin(new Operation("a redrive of parked records", Effect.Redrives, queue));
            var result = await RedriveAsync(queue, cancellationToken);
            lane.Ledger.Note($"{queue}'s parked records: {result}");
            return result;
        }

        return null;
    }

    private async Task<RedriveResult> RedriveAsync(Account queue, CancellationToken cancellationToken)
    {
        var canExpire = lane.Ledger.Read(ledger =>
            ledger.Rules.QueueValues(queue, "ttl").Any() || ledger.Entries.Any(static entry => entry.Ttl is not null));
        try
        {
            return await client.Admin.RedriveAsync(queue.Name, cancellationToken: cancellationToken);
        }
        catch (ClusterLogException error)
            when (canExpire && error is { Code: ErrorCode.QueueFull, IsOutcomeUnknown: false })
        {
            // The copy of an expired record finds no room while its key's records fill the queue.
            return new RedriveResult(Redriven: 0, Gone: 1);
        }
    }

    // A parked record that has expired cannot be redriven, so only a purge frees its key.
    private async Task PurgeAsync(Account queue, HashSet<int> letters, CancellationToken cancellationToken)
    {
        var entries = lane.Ledger.Read(ledger => ledger.Entries.Where(entry => letters.Contains(entry.Id)).ToList());
        foreach (var entry in entries)
        {
            lane.Ledger.Begin(new Operation("a purge of parked records", Effect.None, queue) { Entry = entry });
        }

        await client.Admin.PurgeDeadLettersAsync(queue.Name, cancellationToken);
    }

    private int? Inspect(string where, ConsumedRecord record, Position? position) => lane.Ledger.Inspect(
        where, NativeClients.TextOf(record.Value) ?? "", NativeClients.TextOf(record.Key), position);

    private static string Describe(SubscriptionProgress at)
    {
        (string Name, long Count)[] states =
        [
            ("ready", at.Ready), ("in flight", at.InFlight), ("retrying", at.Retrying), ("dead-lettering", at.Dead),
            ("parked", at.Parked), ("delayed", at.Delayed), ("uninspected", at.Uninspected),
        ];
        var counts = states.Where(static state => state.Count != 0)
            .Select(static state => $", {state.Count} {state.Name}");
        var wait = at.Wait is null ? "" : ", waits for its parent";
        return $"partition {at.Partition} at {at.LowWatermark} of {at.HighWatermark}{string.Concat(counts)}{wait}";
    }
}
