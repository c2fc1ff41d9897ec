using System.Collections.Concurrent;
using ClusterLog.Broker.Services;
using ClusterLog.Broker.Services.Groups;
using ClusterLog.Broker.State.Machines;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.State.Queues;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Catalog;
using ClusterLog.Raft;
using ClusterLog.Replication.Shards;

namespace ClusterLog.Features.Forwarding;

/// <summary>
/// Keeps <see cref="MachineServices.UnroutedLetters"/> current. As in RabbitMQ, the length of a queue with
/// at-least-once dead-lettering includes the letters that no target has taken. They wait in its buffer, which another
/// broker may lead. One call at a time.
/// </summary>
internal sealed class UnroutedLetterCounter(ClientServices services)
{
    private const int QueuesAtOnceMax = 64;

    private readonly ConcurrentDictionary<LogIndex, Sample> _samples = [];
    private MetadataSnapshot? _source;
    private List<Counted> _queues = [];

    private ConcurrentDictionary<LogIndex, long> Counts => ((MachineServices)services.Shards.Services).UnroutedLetters;

    public async Task RunOnceAsync(CancellationToken cancellationToken)
    {
        var snapshot = services.Metadata.Snapshot;
        if (!ReferenceEquals(snapshot, _source))
        {
            _source = snapshot;
            _queues = [.. FindCounted(snapshot)];
        }

        var broker = services.Options.BrokerId;
        var led = _queues.FindAll(counted => services.Leaders.LeaderOf(counted.Group).Leader.Value == broker);
        foreach (var gone in Counts.Keys.Except(led.Select(static counted => counted.Queue.Id)))
        {
            Counts.TryRemove(gone, out _);
            _samples.TryRemove(gone, out _);
        }

        foreach (var some in led.Chunk(QueuesAtOnceMax))
        {
            await Task.WhenAll(some.Select(counted => UpdateAsync(counted, cancellationToken)));
        }
    }

    private static IEnumerable<Counted> FindCounted(MetadataSnapshot snapshot) =>
        from queue in snapshot.Subscriptions.Values
        where queue.Settings.Depth is { Guards: true, Records: not DepthLimits.Unlimited }
        let name = queue.Settings.DeadLetterTopic
        where DeadLetterRoute.Of(snapshot.Catalog.Find(DeadLetterRoute.KeyOf(name))) is { KeepsUnroutable: true }
        let source = snapshot.FindPartition(queue.Topic, 0)
        let buffer = snapshot.FindPartition(name, 0)
        where source is { Config.IsReadOnly: false } && buffer?.FindServed(name) is not null
        select new Counted(queue, source.Group, buffer, buffer.FindServed(name)!.Id);

    private async Task UpdateAsync(Counted counted, CancellationToken cancellationToken)
    {
        var sent = await services.Shards.AskAsync(counted.Group, shard => CountSent(shard, counted));
        var last = _samples.GetValueOrDefault(counted.Queue.Id);

        // A question wakes the buffer's partition, and an empty buffer stays so until further letters are sent.
        if (sent is null || last == new Sample(sent.Value, Waiting: 0))
        {
            return;
        }

        var answers = await new ShareLeaders(services)
            .CountSealedAsync(counted.Waiting, [counted.Buffer], seal: 0, cancellationToken);
        if (answers is [{ Error: ErrorCode.None, Lag: var waiting }])
        {
            // A burst that only passes through the buffer must not refuse publishers until the next round.
            Counts[counted.Queue.Id] = Math.Min(waiting, last?.Waiting ?? 0);
            _samples[counted.Queue.Id] = new(sent.Value, waiting);
        }
    }

    /// <summary>How many letters the queue has ever stored; null if another broker leads it.</summary>
    private static long? CountSent(Shard shard, Counted counted)
    {
        var queue = PartitionQueues.LedOn(shard, counted.Group)?.QueueOf(counted.Queue);
        return queue?.NextLetter - queue?.Runs.Dead;
    }

    /// <param name="Waiting">The buffer's subscription.</param>
    private sealed record Counted(SubscriptionInfo Queue, GroupId Group, PartitionInfo Buffer, LogIndex Waiting);

    private sealed record Sample(long Sent, long Waiting);
}
