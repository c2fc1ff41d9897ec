using ClusterLog.Amqp.Model;

namespace ClusterLog.Amqp;

/// <summary>
/// Tells a publishing client when a resource stops its messages, with connection.blocked and connection.unblocked.
/// The reasons are RabbitMQ's. Thread safe.
/// </summary>
internal sealed class Blocking(ConnectionState connection)
{
    private int _causes;

    /// <summary>Whether the client has the capability. Others are only paused.</summary>
    public bool IsReported { get; set; }

    public bool IsBlocked => Volatile.Read(ref _causes) > 0;

    /// <summary>
    /// A partition has begun or ceased to refuse the connection's messages because its disks are full.
    /// </summary>
    public void OnStorageFull(bool isFull) => Count(isFull ? 1 : -1, "low on disk");

    /// <summary>Waits for a task to end, and blocks the connection if nobody makes progress meanwhile.</summary>
    /// <param name="waiting">Ends when the memory is free, or the connection closes.</param>
    /// <param name="progress">A number that changes when other connections get memory.</param>
    public async Task WaitForMemoryAsync(Task waiting, Func<long> progress)
    {
        for (long? before = null; !waiting.IsCompleted && before != progress();)
        {
            before = progress();
            await waiting.WaitAsync(connection.Options.BlockedAfter, connection.Time)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        if (!waiting.IsCompleted)
        {
            Count(1, "low on memory");
            await waiting.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            Count(-1, "");
        }
    }

    private void Count(int change, string reason)
    {
        lock (connection.Gate)
        {
            _causes += change;
            if (!IsReported || connection.CloseReason is not null)
            {
                return;
            }

            if (change > 0 && _causes == 1)
            {
                connection.Outbox.Begin(0, Method.ConnectionBlocked).Text(reason).End();
            }
            else if (_causes == 0)
            {
                connection.Outbox.Begin(0, Method.ConnectionUnblocked).End();
            }
        }
    }
}
