using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using ClusterLog.Cli.Connection;
using ClusterLog.Client;
using ClusterLog.Protocol;

namespace ClusterLog.Cli.Tests.Support;

/// <summary>
/// A member that has the partitions of a topic which the cluster gives it, from where its group is. As with a real one, only what was
/// handed out can be committed.
/// </summary>
internal sealed class MemoryMember(MemoryCluster cluster, GroupConsumerOptions options) : IGroupMember
{
    // Asked for by another thread than the one that reads.
    private readonly ConcurrentDictionary<TopicPartition, Offset> _positions = [];

    public IReadOnlyList<AssignedPartition> Assignment =>
        [.. _positions.ToArray().OrderBy(static pair => pair.Key).Select(pair => new AssignedPartition(pair.Key, 1) { Position = pair.Value })];

    public async IAsyncEnumerable<ConsumedRecord> ConsumeAsync([EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var lists = cluster.Topic(options.Topics[0]);
        foreach (var partition in cluster.Assigned ?? Enumerable.Range(0, lists.Length))
        {
            var (id, list) = (new TopicPartition(options.Topics[0], partition), lists[partition]);
            var start = options.WhenNotCommitted == OffsetResetPolicy.Latest ? new Offset(list.Count) : Offset.Zero;
            _positions[id] = cluster.Committed.GetValueOrDefault(id, start);
            while (_positions[id].Value < list.Count)
            {
                yield return list[(int)_positions[id]++.Value];
            }

            _positions[id] = new Offset(_positions[id].Value + cluster.RemovedAtEnd);
            await (cluster.PartitionRead?.Invoke(options, id) ?? Task.CompletedTask);
        }

        await Task.Delay(Timeout.InfiniteTimeSpan, TimeProvider.System, cancellationToken);
    }

    public Task CommitAsync(IReadOnlyDictionary<TopicPartition, Offset> offsets, CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        foreach (var (partition, offset) in offsets)
        {
            Assert.DoesNotContain(partition, cluster.Lost);
            ArgumentOutOfRangeException.ThrowIfGreaterThan(offset.Value, _positions[partition].Value);
            cluster.Committed[partition] = offset;
        }

        return Task.CompletedTask;
    }

    public Task CommitAllAsync(CancellationToken cancellationToken) => CommitAsync(
        _positions.Where(pair => !cluster.Lost.Contains(pair.Key)).ToDictionary(), cancellationToken);

    public ValueTask DisposeAsync() => ValueTask.CompletedTask;
}
