namespace ClusterLog.Amqp.Connections;

/// <summary>Finds a client that keeps the memory of large bodies from others. The caller holds the gate.</summary>
internal sealed class StallWatch(ConnectionState connection, TimeSpan interval)
{
    /// <summary>Less than this within <see cref="AmqpOptions.StallTimeout"/> is no progress.</summary>
    private const int ProgressBytesMin = 1 << 20;

    private Progress _sending;
    private Progress _reading;

    /// <summary>Call it once per interval. Returns why the connection must close, or null.</summary>
    /// <param name="awaitsInput">
    /// False while the broker itself has paused reading, which is not held against it.
    /// </param>
    public string? Check(bool awaitsInput)
    {
        var (incoming, outbox, options) = (connection.Incoming, connection.Outbox, connection.Options);
        _sending = Advance(_sending, incoming.IsHolding, incoming.ReceivedBytes, awaitsInput ? interval : default);
        _reading = Advance(_reading, outbox.HasBodies, outbox.SentBodyBytes, interval);
        var stall = _sending.Waited > options.StallTimeout ? "finish"
            : _reading.Waited > options.ReadStallTimeout ? "read"
            : null;
        return stall is not null && connection.Budget.Large.HasWaiters
            ? $"the client does not {stall} a large message, and others are waiting for its memory"
            : null;
    }

    private static Progress Advance(Progress last, bool isHolding, long bytes, TimeSpan waited) =>
        isHolding && bytes - last.Bytes < ProgressBytesMin ? last with { Waited = last.Waited + waited } : new(bytes);

    private readonly record struct Progress(long Bytes, TimeSpan Waited = default);
}
