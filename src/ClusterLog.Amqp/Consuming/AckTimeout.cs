using ClusterLog.Amqp.Model;

namespace ClusterLog.Amqp.Consuming;

/// <summary>
/// Closes a channel that leaves a delivery unacknowledged for longer than its consumer timeout. It checks once a second
/// while there are any, so a policy also applies to earlier deliveries. Callers hold the connection's gate.
/// </summary>
internal sealed class AckTimeout(ConnectionState connection, Deliveries deliveries) : IDisposable
{
    private static readonly TimeSpan CheckInterval = TimeSpan.FromSeconds(1);

    private ITimer? _timer;

    /// <summary>Why the channel has to close; null until then. Any thread may read it.</summary>
    public AmqpException? Failure { get; private set; }

    /// <summary>Call after a delivery that needs an acknowledgement.</summary>
    public void Watch() => _timer ??= connection.Time.CreateTimer(
        static state => ((AckTimeout)state!).Check(), this, CheckInterval, CheckInterval);

    public void Dispose()
    {
        _timer?.Dispose();
        _timer = null;
    }

    private void Check()
    {
        lock (connection.Gate)
        {
            if (Failure is null && FindExceededMs() is { } timeoutMs)
            {
                // RabbitMQ's text, which monitoring and frameworks match.
                Failure = AmqpException.Precondition(
                    $"delivery acknowledgement on channel {deliveries.Channel} timed out. Timeout value used: "
                    + $"{timeoutMs} ms. This timeout value can be configured, see consumers doc guide to learn more");
                connection.RequestChannelClose();
            }

            if (!deliveries.HasUnacked)
            {
                Dispose();
            }
        }
    }

    private long? FindExceededMs()
    {
        // Deliveries are in the order of their age, so only the first of each source matters.
        foreach (var (source, sentAt) in deliveries.Unacked.DistinctBy(static delivery => delivery.Source))
        {
            if ((source.TimeoutMs ?? connection.Options.ConsumerTimeoutMs) is { } timeoutMs
                && connection.Time.GetElapsedTime(sentAt).TotalMilliseconds > timeoutMs)
            {
                return timeoutMs;
            }
        }

        return null;
    }
}
