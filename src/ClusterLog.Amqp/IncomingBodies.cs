using ClusterLog.Amqp.Model;

namespace ClusterLog.Amqp;

/// <summary>
/// A connection's share of <see cref="LargeBodies.Incoming"/>. Only its reader reserves. Thread safe.
/// </summary>
internal sealed class IncomingBodies(ConnectionState connection, LargeBodies memory)
{
    private IDisposable? _overdraft;
    private int _overdrawn;
    private long _heldBytes;

    /// <summary>Whether it has bodies that only the client can complete: partial, or in an open transaction.</summary>
    public bool IsHolding => Volatile.Read(ref _heldBytes) > 0;

    /// <summary>The bytes of large bodies that have arrived so far.</summary>
    public long ReceivedBytes { get; set; }

    /// <summary>Pauses reading until there is memory for a body.</summary>
    public async Task<Reservation> ReserveAsync(int bytes)
    {
        if (Volatile.Read(ref _heldBytes) is > 0 and var held && held + bytes > connection.Options.HeldLargeBytesMax)
        {
            throw new AmqpException(
                ReplyCode.ResourceError,
                $"partial messages and open transactions exceed {connection.Options.HeldLargeBytesMax} bytes");
        }

        var lease = memory.Incoming.TryReserve(bytes);
        if (lease is null && IsHolding)
        {
            await OverdrawAsync();
        }
        else
        {
            lease ??= await WaitAsync(memory.Incoming, bytes);
        }

        Interlocked.Add(ref _heldBytes, bytes);
        return new(this, bytes, lease);
    }

    private async Task OverdrawAsync()
    {
        lock (connection.Gate)
        {
            if (_overdrawn > 0)
            {
                _overdrawn++;
                return;
            }
        }

        var overdraft = await WaitAsync(memory.Overdraft, 1);
        lock (connection.Gate)
        {
            (_overdraft, _overdrawn) = (overdraft, 1);
        }
    }

    private void Repay()
    {
        lock (connection.Gate)
        {
            if (--_overdrawn == 0)
            {
                _overdraft!.Dispose();
            }
        }
    }

    /// <summary>Waiting in a line that moves is ordinary flow control, and does not block the connection.</summary>
    private async Task<IDisposable> WaitAsync(ByteLimiter limiter, int bytes)
    {
        var reserving = limiter.ReserveAsync(bytes, connection.Closing);
        await connection.Blocking.WaitForMemoryAsync(reserving, () => limiter.Grants);
        return await reserving;
    }

    /// <summary>The memory of one body.</summary>
    /// <param name="owner">The connection's share.</param>
    /// <param name="bytes">The body's size.</param>
    /// <param name="lease">Null for an overdraft.</param>
    internal sealed class Reservation(IncomingBodies owner, int bytes, IDisposable? lease)
    {
        private bool _isComplete;
        private bool _isReleased;

        /// <summary>From now on, freeing the memory needs no further input from the client.</summary>
        public void Complete()
        {
            if (!Interlocked.Exchange(ref _isComplete, true))
            {
                Interlocked.Add(ref owner._heldBytes, -bytes);
            }
        }

        public void Release()
        {
            Complete();
            if (Interlocked.Exchange(ref _isReleased, true))
            {
                return;
            }

            if (lease is null)
            {
                owner.Repay();
            }
            else
            {
                lease.Dispose();
            }
        }
    }
}
