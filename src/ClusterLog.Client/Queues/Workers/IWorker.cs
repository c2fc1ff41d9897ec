namespace ClusterLog.Client.Abstractions;

/// <summary>Receives and settles queue records. Implemented by <see cref="Worker"/>; replace it with a mock in tests.</summary>
public interface IWorker : IAsyncDisposable
{
    /// <inheritdoc cref="Worker.Subscription"/>
    string Subscription { get; }

    /// <inheritdoc cref="Worker.ReceiveAsync"/>
    Task<IReadOnlyList<LeasedRecord>> ReceiveAsync(
        int recordsMax, TimeSpan? wait = null, CancellationToken cancellationToken = default);

    /// <inheritdoc cref="Worker.AckAsync"/>
    Task AckAsync(IReadOnlyList<LeasedRecord> records, CancellationToken cancellationToken = default);

    /// <inheritdoc cref="Worker.ReleaseAsync"/>
    Task ReleaseAsync(IReadOnlyList<LeasedRecord> records, TimeSpan delay = default, CancellationToken cancellationToken = default);

    /// <inheritdoc cref="Worker.FailAsync"/>
    Task FailAsync(
        IReadOnlyList<LeasedRecord> records, string reason = "", TimeSpan? retryAfter = null, CancellationToken cancellationToken = default);

    /// <inheritdoc cref="Worker.RejectAsync"/>
    Task RejectAsync(IReadOnlyList<LeasedRecord> records, string reason = "", CancellationToken cancellationToken = default);

    /// <inheritdoc cref="Worker.ExtendAsync"/>
    Task ExtendAsync(IReadOnlyList<LeasedRecord> records, TimeSpan lease, CancellationToken cancellationToken = default);
}
