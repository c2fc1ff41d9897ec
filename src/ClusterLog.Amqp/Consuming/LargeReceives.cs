using System.Runtime.CompilerServices;
using ClusterLog.Client;
using ClusterLog.Client.Queues;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Threads;

namespace ClusterLog.Amqp.Consuming;

/// <summary>
/// Keeps a receiver's large records within <see cref="LargeBodies.Outgoing"/>. A record's size is only known once it
/// is leased, so one that does not fit goes back, uncounted, and is received again when its memory is reserved. An
/// idle poll reserves nothing. One call at a time.
/// </summary>
internal sealed class LargeReceives(ConnectionState connection, Receiver receiver)
{
    private IDisposable? _turn;
    private IDisposable? _memory;

    /// <summary>The size of the last batch if it was large, which the next one probably is too.</summary>
    private long _expectedBytes;

    /// <summary>As <see cref="Receiver.ReceiveAsync"/>. Call <see cref="EndBatch"/> afterwards.</summary>
    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    public async ValueTask<IReadOnlyList<LeasedRecord>> ReceiveAsync(
        int credit, TimeSpan wait, CancellationToken cancellationToken)
    {
        while (true)
        {
            var reserved = _expectedBytes;
            var batch = await (reserved == 0
                ? receiver.ReceiveAsync(credit, wait, cancellationToken)
                : ReceiveReservedAsync(credit, wait, cancellationToken));
            _expectedBytes = BytesOf(batch);
            if (_expectedBytes > 0 && _expectedBytes <= reserved)
            {
                return batch;
            }

            Release();
            if (_expectedBytes > 0 && !TryReserve())
            {
                // No budget counts these bodies, so nothing may refer to them while the return is committed.
                batch = [.. batch.Select(static leased => Receiver.WithoutPayload(leased))];
                receiver.Settle(batch, SettleVerb.Return);
                await receiver.DrainAsync().WaitAsync(cancellationToken);
            }
            else if (batch.Count > 0 || reserved == 0 || wait == TimeSpan.Zero)
            {
                return batch;
            }
        }
    }

    /// <summary>The batch is in the outbox or has gone back. Its memory is free once the outbox has sent it.</summary>
    public void EndBatch()
    {
        if (_turn is { } turn && _memory is { } memory)
        {
            (_turn, _memory) = (null, null);
            connection.Outbox.AfterBodies(memory.Dispose);
            connection.Outbox.AfterBodies(turn.Dispose);
        }
    }

    /// <summary>The size of a batch's large bodies.</summary>
    public long BytesOf(IReadOnlyList<LeasedRecord> batch)
    {
        var bytes = 0L;
        for (var i = 0; i < batch.Count; i++)
        {
            var size = batch[i].Record.Value.GetValueOrDefault().Length;
            bytes += size > connection.Options.SmallBodyBytesMax ? size : 0;
        }

        return bytes;
    }

    private async Task<IReadOnlyList<LeasedRecord>> ReceiveReservedAsync(
        int credit, TimeSpan wait, CancellationToken cancellationToken)
    {
        try
        {
            _turn = await connection.LargeDeliveryTurn.ReserveAsync(1, cancellationToken);
            _memory = await connection.Budget.Large.Outgoing.ReserveAsync(_expectedBytes, cancellationToken);
            return await receiver.ReceiveAsync(credit, TimeSpan.Zero, cancellationToken);
        }
        catch (ClusterLogException error) when (error.IsTransient && wait != TimeSpan.Zero)
        {
            // The long poll that follows retries without holding memory.
            return [];
        }
        catch
        {
            Release();
            throw;
        }
    }

    private bool TryReserve()
    {
        PoolHeadroom.Raise();
        _turn = connection.LargeDeliveryTurn.TryReserve(1);
        _memory = _turn is null ? null : connection.Budget.Large.Outgoing.TryReserve(_expectedBytes);
        if (_memory is null)
        {
            Release();
        }

        return _memory is not null;
    }

    private void Release()
    {
        _memory?.Dispose();
        _turn?.Dispose();
        (_turn, _memory) = (null, null);
    }
}
