using ClusterLog.Protocol;

namespace ClusterLog.Client.Abstractions;

/// <summary>A member of a consumer group. Implemented by <see cref="GroupConsumer"/>; replace it with a mock in tests.</summary>
public interface IGroupConsumer : IAsyncDisposable
{
    /// <inheritdoc cref="GroupConsumer.MemberId"/>
    string MemberId { get; }

    /// <inheritdoc cref="GroupConsumer.Assignment"/>
    IReadOnlyList<AssignedPartition> Assignment { get; }

    /// <inheritdoc cref="GroupConsumer.ConsumeAsync(CancellationToken)"/>
    IAsyncEnumerable<ConsumedRecord> ConsumeAsync(CancellationToken cancellationToken = default);

    /// <inheritdoc cref="GroupConsumer.ConsumeAsync(Func{ConsumedRecord, CancellationToken, Task}, HandlerOptions, CancellationToken)"/>
    Task ConsumeAsync(
        Func<ConsumedRecord, CancellationToken, Task> handler, HandlerOptions? options = null, CancellationToken cancellationToken = default);

    /// <inheritdoc cref="GroupConsumer.CommitAsync(CancellationToken)"/>
    Task CommitAsync(CancellationToken cancellationToken = default);

    /// <inheritdoc cref="GroupConsumer.CommitAsync(ConsumedRecord, CancellationToken)"/>
    Task CommitAsync(ConsumedRecord record, CancellationToken cancellationToken = default);

    /// <inheritdoc cref="GroupConsumer.CommitAsync(IReadOnlyDictionary{TopicPartition, Offset}, CancellationToken)"/>
    Task CommitAsync(IReadOnlyDictionary<TopicPartition, Offset> offsets, CancellationToken cancellationToken = default);

    /// <inheritdoc cref="GroupConsumer.Pause"/>
    bool Pause(TopicPartition partition);

    /// <inheritdoc cref="GroupConsumer.Resume"/>
    bool Resume(TopicPartition partition);

    /// <inheritdoc cref="GroupConsumer.Seek"/>
    bool Seek(TopicPartition partition, StartPosition position);
}
