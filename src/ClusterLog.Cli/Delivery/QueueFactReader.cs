using ClusterLog.Client;
using ClusterLog.Client.FrontEnds;
using ClusterLog.Protocol;

namespace ClusterLog.Cli.Delivery;

/// <summary>Reads the consumers of a subscription and the states of its records. It leases nothing.</summary>
internal sealed class QueueFactReader(ClusterLogClient client, Explanation answer, CancellationToken cancellationToken)
{
    /// <summary>How far down each state's list a record is looked for.</summary>
    private const int OffsetsMax = 10_000;

    /// <summary>How many records of each state are read for their keys.</summary>
    private const int KeysMax = 1_000;

    private const int BlockedPartitionsMax = 16;

    // Listing the last two makes the leader read ahead in the log, so they come last.
    private static readonly WorkState[] States =
        [WorkState.InFlight, WorkState.Retrying, WorkState.Parked, WorkState.Delayed, WorkState.Ready];

    private readonly FactReader _common = new(client, answer, cancellationToken);

    private Admin Admin => client.Admin;

    public async Task<QueueFacts> ReadAsync(SubscriptionDescription subscription, RecordPosition? position)
    {
        var facts = new QueueFacts(await _common.ReadSubscriptionAsync(subscription, position), subscription)
        {
            Consumers = await _common.TryAsync("The consumers", () => CountConsumersAsync(subscription.Name)),
        };
        if (position is not null)
        {
            var isReadable = facts.ProgressOf(position.Partition) is not null
                && position.Offset < facts.Common.Find(position.Partition)?.LatestOffset?.Value;
            return isReadable ? facts with { Record = await ReadRecordAsync(facts, position) } : facts;
        }

        return facts with
        {
            Examples = await _common.TryAsync("The records' states", () => FindExamplesAsync(subscription)) ?? [],
            BlockedByKeys = await _common.TryAsync("Key order", () => FindBlockedAsync(facts)) ?? [],
        };
    }

    private async Task<int?> CountConsumersAsync(string name)
    {
        var listed = await Admin.Connections.ListAsync(new() { Subscription = name }, cancellationToken);
        var count = listed.Connections.Count + listed.HiddenCount;
        if (count > 0)
        {
            return count;
        }

        if ((await Admin.Push.ListAsync(cancellationToken)).Any(push => push.Subscription == name))
        {
            answer.Unchecked.Add("The endpoint to which the brokers push the records. See `clusterlog push list`.");
            return null;
        }

        answer.Unchecked.AddRange(
            listed.Unanswered.Select(static broker => $"The consumers of broker {broker.Broker}: {broker.Reason}"));
        return listed.Unanswered.Count == 0 ? 0 : null;
    }

    private async Task<List<UnfinishedRecord>> FindExamplesAsync(SubscriptionDescription subscription)
    {
        List<UnfinishedRecord> examples = [];
        await AddAsync(WorkState.InFlight, static progress => progress.InFlight);
        await AddAsync(WorkState.Retrying, static progress => progress.Retrying);
        await AddAsync(WorkState.Delayed, static progress => progress.Delayed);
        return examples;

        // From the partition that is furthest behind, where a record is most likely stuck.
        async Task AddAsync(WorkState state, Func<SubscriptionProgress, long> count)
        {
            var progress = subscription.Partitions.Where(one => count(one) > 0).MaxBy(static one => one.TimeLag);
            if (progress is null)
            {
                return;
            }

            var partition = new TopicPartition(progress.Topic, progress.Partition);
            var runs = await Admin.PeekOffsetsAsync(subscription.Name, partition, state, 1, cancellationToken);
            if (runs is [var run, ..])
            {
                var record = new UnfinishedRecord(new(partition, run.Offset), state, ToTime(run.AtMs));
                examples.Add(await WithHistoryAsync(subscription.Name, record));
            }
        }
    }

    private async Task<List<SubscriptionProgress>> FindBlockedAsync(QueueFacts facts)
    {
        // A parent partition or the lease limit would empty the peek too.
        var candidates = facts.Subscription.Partitions
            .Where(static progress => progress.Ready > 0 && progress.InFlight + progress.Retrying + progress.Parked > 0)
            .Where(progress => facts.IsOrderedByKey && progress.Wait is null && !facts.IsAtLeaseLimit(progress))
            .OrderByDescending(static progress => progress.TimeLag)
            .ToList();
        List<SubscriptionProgress> blocked = [];
        foreach (var progress in candidates.Take(BlockedPartitionsMax))
        {
            var partition = new TopicPartition(progress.Topic, progress.Partition);
            if (await Admin.PeekOffsetsAsync(facts.Common.Name, partition, WorkState.Ready, 1, cancellationToken) is [])
            {
                blocked.Add(progress);
            }
        }

        if (candidates.Count > blocked.Count)
        {
            answer.Unchecked.Add("Whether single records wait for their keys. Give a record's POSITION to see.");
        }

        return blocked;
    }

    private async Task<RecordFacts> ReadRecordAsync(QueueFacts facts, RecordPosition position)
    {
        var name = facts.Common.Name;
        var record = await _common.TryAsync("The record", () => ReadContentAsync(facts, position)) ?? new();
        var isRejected = record.Content is { } content && facts.Rejects(content)
            && position.Offset >= facts.ProgressOf(position.Partition)!.Next.Value;
        if (isRejected)
        {
            // A peek would make the leader skip it now, before the filter can be corrected.
            return record;
        }

        var state = await _common.TryAsync("The record's state", () => FindStateAsync(name, position));
        var history = await TraceAsync(name, position);
        record = record with { History = history };
        if (state is not null)
        {
            record = record with { State = state with { History = history ?? [] } };
        }

        return facts.IsOrderedByKey ? await WithBlockersAsync(facts, position, record) : record;
    }

    private async Task<RecordFacts> WithBlockersAsync(QueueFacts facts, RecordPosition position, RecordFacts record)
    {
        var name = facts.Common.Name;
        if (record.Content?.Key is not { } key)
        {
            return record;
        }

        if (record.State is null)
        {
            var blocker = await _common.TryAsync("Key order", () => FindBlockerAsync(name, position, key));
            record = record with { Blocker = blocker };
        }

        // A leader learns which keys its parent holds only when a worker asks, so its peek may list such a record.
        if (facts.ProgressOf(position.Partition)?.Wait is { Offset: { } split } wait)
        {
            var end = new RecordPosition(position.Partition with { Partition = wait.Parent }, split.Value);
            var blocker = await _common.TryAsync("The parent partition", () => FindBlockerAsync(name, end, key));
            record = record with { ParentBlocker = blocker };
        }

        return record;
    }

    private async Task<RecordFacts> ReadContentAsync(QueueFacts facts, RecordPosition position)
    {
        if (position.Offset < facts.Common.Find(position.Partition)?.EarliestOffset?.Value)
        {
            return new();
        }

        var options = new ConsumeOptions
        {
            Topic = position.Topic,
            Partitions = [position.Partition.Partition],
            From = StartPosition.AtOffset(position.Offset),
            UntilEnd = true,
            PartitionFetchBytesMax = 1,
        };
        var first = await client.ConsumeAsync(options, cancellationToken).Take(1).ToListAsync(cancellationToken);
        return first is [var record] && record.Offset.Value == position.Offset
            ? new() { Content = record }
            : new() { IsAbsent = true };
    }

    private async Task<UnfinishedRecord?> FindStateAsync(string name, RecordPosition position)
    {
        foreach (var state in States)
        {
            var runs = await Admin.PeekOffsetsAsync(name, position.Partition, state, OffsetsMax, cancellationToken);
            var offset = position.Offset;
            if (runs.FirstOrDefault(run => run.Offset <= offset && offset < run.Offset + run.Count) is { } found)
            {
                return new(position, state, ToTime(found.AtMs));
            }
        }

        return null;
    }

    /// <summary>An unfinished record with the key, before the position.</summary>
    private async Task<UnfinishedRecord?> FindBlockerAsync(
        string name, RecordPosition position, ReadOnlyMemory<byte> key)
    {
        // A delayed record blocks nothing.
        foreach (var state in States.Where(static state => state != WorkState.Delayed))
        {
            var records = Admin.PeekPartitionAsync(name, position.Partition, state, KeysMax, cancellationToken);
            await foreach (var peeked in records)
            {
                var offset = peeked.Record.Offset.Value;
                if (offset < position.Offset && peeked.Record.Key is { } other && other.Span.SequenceEqual(key.Span))
                {
                    return await WithHistoryAsync(name, new(position with { Offset = offset }, state, peeked.At));
                }
            }
        }

        return null;
    }

    private async Task<UnfinishedRecord> WithHistoryAsync(string name, UnfinishedRecord record) =>
        record.State is WorkState.Delayed or WorkState.Ready
            ? record
            : record with { History = await TraceAsync(name, record.Position) ?? [] };

    private Task<IReadOnlyList<WorkEvent>?> TraceAsync(string name, RecordPosition position) => _common.TryAsync(
        $"The history of {position}",
        () => Admin.TraceRecordAsync(name, position.Partition, new Offset(position.Offset), cancellationToken));

    private static DateTimeOffset? ToTime(long unixMilliseconds) =>
        unixMilliseconds > 0 ? DateTimeOffset.FromUnixTimeMilliseconds(unixMilliseconds) : null;
}
