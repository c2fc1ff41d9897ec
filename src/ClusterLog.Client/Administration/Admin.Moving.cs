using ClusterLog.Client.Managing;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Messages;

namespace ClusterLog.Client;

/// <content>Moving partitions between brokers and resizing topics.</content>
public sealed partial class Admin
{
    /// <summary>
    /// Starts moving a partition's replicas to the given brokers, and completes when the move is accepted. The
    /// partition stays available during the move; use <see cref="ListMovesAsync"/> to follow its progress.
    /// </summary>
    /// <param name="partition">The partition.</param>
    /// <param name="brokers">One broker per replica of the topic, with the preferred leader first.</param>
    /// <param name="cancellationToken">Cancels the wait; the partition may still move.</param>
    public Task MovePartitionAsync(
        TopicPartition partition, IReadOnlyList<BrokerId> brokers, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(brokers);
        ArgumentOutOfRangeException.ThrowIfZero(brokers.Count, nameof(brokers));
        return ChangeAsync<MovePartitionRequest, MovePartitionResponse>(
            new(partition.Topic, partition.Partition, [.. brokers.Select(broker => broker.Value)], _access.BrokerTimeoutMs),
            ErrorCode.None,
            cancellationToken);
    }

    /// <summary>Cancels a move in progress and returns the partition to its previous brokers.</summary>
    /// <exception cref="ClusterLogException">
    /// <see cref="ErrorCode.NotMoving"/>: the partition is not moving.
    /// </exception>
    public Task CancelMoveAsync(TopicPartition partition, CancellationToken cancellationToken = default) =>
        ChangeAsync<MovePartitionRequest, MovePartitionResponse>(
            new(partition.Topic, partition.Partition, [], _access.BrokerTimeoutMs), ErrorCode.NotMoving, cancellationToken);

    /// <summary>
    /// Lists the moves in progress, ordered by topic and partition. Includes the progress of each move whose partition
    /// leader responds.
    /// </summary>
    public Task<IReadOnlyList<PartitionMove>> ListMovesAsync(CancellationToken cancellationToken = default) =>
        _access.RetryAsync(token => MoveCollector.CollectAsync(_access, token), cancellationToken);

    /// <summary>
    /// Balances the brokers by moving partitions, a few at a time, or only returns the plan. Completes when the
    /// rebalance is accepted, without waiting for the moves.
    /// </summary>
    /// <param name="execute">True to start the moves; false for a dry run.</param>
    /// <param name="cancellationToken">Cancels the wait; partitions may still move.</param>
    /// <returns>The planned moves.</returns>
    public async Task<IReadOnlyList<PartitionMove>> RebalanceAsync(bool execute, CancellationToken cancellationToken = default)
    {
        var request = new RebalanceRequest(execute, _access.BrokerTimeoutMs);
        var response = await _access.RetryAsync(
            token => _access.CallAnyOnceAsync<RebalanceRequest, RebalanceResponse>(request, token),
            cancellationToken).ConfigureAwait(false);
        return [.. response.Moves.Select(MoveCollector.ToMove)];
    }

    /// <summary>
    /// Adds partitions to a topic, changes its replication factor, or both. Completes when the new partitions have
    /// leaders; replicas are then added or removed by moves, a few at a time. Adding partitions changes which partition
    /// a key maps to.
    /// </summary>
    /// <param name="name">The topic's name.</param>
    /// <param name="partitions">The new partition count, at least the current one; null for no change.</param>
    /// <param name="replicas">The new replication factor, at most the number of brokers; null for no change.</param>
    /// <param name="cancellationToken">Cancels the wait; the topic may still be changed.</param>
    /// <exception cref="ClusterLogException">
    /// <see cref="ErrorCode.InvalidArgument"/>: more partitions would break key lookups of a compacted topic, the order of a subscription
    /// with <c>order=key</c>, or deduplication by message id.
    /// </exception>
    public Task ResizeTopicAsync(
        string name, int? partitions = null, int? replicas = null, CancellationToken cancellationToken = default) =>
        ResizeAsync(name, partitions, replicas, force: false, cancellationToken);

    /// <summary>
    /// Works like <see cref="ResizeTopicAsync"/>, but adds partitions even if that breaks key lookups, key order or
    /// deduplication.
    /// </summary>
    public Task ForceResizeTopicAsync(
        string name, int? partitions = null, int? replicas = null, CancellationToken cancellationToken = default) =>
        ResizeAsync(name, partitions, replicas, force: true, cancellationToken);

    private async Task ResizeAsync(string name, int? partitions, int? replicas, bool force, CancellationToken cancellationToken)
    {
        ArgumentException.ThrowIfNullOrEmpty(name);
        var call = new PinnedTopicCall<ResizeTopicRequest, ResizeTopicResponse>(
            _access, name, id => new(name, partitions ?? 0, replicas ?? 0, _access.BrokerTimeoutMs) { TopicId = id, Force = force })
        {
            RefreshesMetadata = partitions is not null,
        };
        await _access.RetryAsync(call.AttemptAsync, cancellationToken).ConfigureAwait(false);
    }
}
