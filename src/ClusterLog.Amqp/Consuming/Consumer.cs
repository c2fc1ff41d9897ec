using System.Runtime.CompilerServices;
using ClusterLog.Amqp.Model;
using ClusterLog.Amqp.Topology;
using ClusterLog.Client;
using ClusterLog.Protocol;

namespace ClusterLog.Amqp.Consuming;

/// <summary>Pushes a queue's messages to a channel, leasing only as many as its credit allows. No credit means no-ack mode.</summary>
internal sealed class Consumer(
    ConnectionState connection, VirtualHost host, Deliveries deliveries, QueueSource source,
    Registration registration, string tag, Credit? credit)
    : IAsyncDisposable
{
    private const int BatchRecordsMax = 1_000;

    /// <summary>How often a consumer without credit checks for free memory and for its queue's deletion.</summary>
    private static readonly TimeSpan CheckInterval = TimeSpan.FromMilliseconds(500);

    /// <summary>How long a queue that does not answer holds up the channel's other consumers.</summary>
    private static readonly TimeSpan TurnMax = TimeSpan.FromMilliseconds(250);

    private readonly CancellationTokenSource _stopping =
        CancellationTokenSource.CreateLinkedTokenSource(connection.Closing, registration.Lost);
    private readonly LargeReceives _large = new(connection, source.Receiver);
    private CancellationTokenSource? _receiving;
    private IReadOnlyList<LeasedRecord> _batch = [];
    private int _sent;
    private long _batchBytes;
    private Task _run = Task.CompletedTask;

    public QueueSource Source => source;

    /// <summary>Once true, the consumer sends no more frames.</summary>
    public bool HasEnded { get; private set; }

    private int Allowed => credit is null ? int.MaxValue : Math.Min(credit.Left, deliveries.Left);

    public void Start() => _run = Task.Run(RunAsync);

    /// <summary>Ends the polls, because the channel has no credit. The caller holds the connection's gate.</summary>
    public void InterruptReceive() => _receiving?.Cancel();

    /// <summary>Stops receiving, and releases the messages that were not sent.</summary>
    public async Task StopAsync()
    {
        lock (connection.Gate)
        {
            HasEnded = true;
        }

        await _stopping.CancelAsync();
        await _run;
    }

    public async ValueTask DisposeAsync()
    {
        await StopAsync();
        _receiving?.Dispose();
        _stopping.Dispose();
        await registration.DisposeAsync();
    }

    private async Task RunAsync()
    {
        try
        {
            await (source.Queue.Definition.SingleActiveConsumer
                ? registration.RunWhileActiveAsync(ProcessAsync, DrainAsync, _stopping.Token)
                : ProcessAsync(_stopping.Token));
        }
        catch (Exception error) when (error is OperationCanceledException or ObjectDisposedException or ClusterLogException { Code: ErrorCode.UnknownSubscription })
        {
            await NotifyCancelledAsync();
        }
        catch (ClusterLogException error) when (error.Code == ErrorCode.LeaseLost)
        {
            connection.Close(ConnectionSession.Ended());
        }
        catch (Exception error)
        {
            connection.Close(error is ClusterLogException known ? AmqpException.From(known) : new(ReplyCode.InternalError, error.Message));
        }

        lock (connection.Gate)
        {
            deliveries.Turns.Remove(this);
        }

        await source.StopAsync();
        ReturnUnsent();
    }

    /// <summary>Clients recover their consumers after a lost connection, but not after a basic.cancel.</summary>
    private async Task NotifyCancelledAsync()
    {
        // As in RabbitMQ, delete-ok comes first. A client that closes on the cancel would lose that reply.
        await connection.QueueDeletion;
        if (!HasEnded && registration.Lost.IsCancellationRequested)
        {
            // Another broker may have refused the heartbeat because it knows that the session has ended.
            await ((Task)host.Broker.TrySyncAsync()).WaitAsync(connection.Closing)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        lock (connection.Gate)
        {
            if (host.Session.HasEnded)
            {
                connection.Close(ConnectionSession.Ended());
            }
            else if (!HasEnded && connection is { WantsCancels: true, CloseReason: null })
            {
                HasEnded = true;
                connection.Outbox.Begin(deliveries.Channel, Method.BasicCancel).Text(tag).Bit(true).End();
            }
        }
    }

    private async Task ProcessAsync(CancellationToken cancellationToken)
    {
        if (credit is not null)
        {
            lock (connection.Gate)
            {
                deliveries.Turns.Add(this);
            }
        }

        while (true)
        {
            var (wanted, hasTurn, interrupted) = await WaitForCreditAsync(cancellationToken);
            try
            {
                if (_batch.Count == 0)
                {
                    SetBatch(await (hasTurn
                        ? new(ReceiveInTurnAsync(wanted, interrupted))
                        : _large.ReceiveAsync(wanted, Timeout.InfiniteTimeSpan, interrupted)));
                }

                SendBatch(hasTurn);
            }
            catch (OperationCanceledException) when (interrupted.IsCancellationRequested)
            {
                // The receiver gives back what its polls have leased. After a stop, the next wait throws.
            }
        }
    }

    /// <summary>A consumer of a higher priority becomes active only after this one has settled its messages.</summary>
    private async Task DrainAsync(CancellationToken cancellationToken)
    {
        ReturnUnsent();
        while (true)
        {
            Task credited;
            lock (connection.Gate)
            {
                deliveries.Turns.Remove(this);
                if (credit is not { Used: > 0 } || !registration.IsOutranked)
                {
                    break;
                }

                credited = deliveries.Credited;
            }

            await WaitAsync(credited, cancellationToken);
            cancellationToken.ThrowIfCancellationRequested();
        }

        await source.DrainAsync();
    }

    private ConfiguredTaskAwaitable WaitAsync(Task credited, CancellationToken cancellationToken) => credited
        .WaitAsync(CheckInterval, connection.Time, cancellationToken)
        .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

    private async ValueTask<(int Wanted, bool HasTurn, CancellationToken Interrupted)> WaitForCreditAsync(
        CancellationToken cancellationToken)
    {
        while (host.Exists(source.Queue))
        {
            cancellationToken.ThrowIfCancellationRequested();
            await connection.Outbox.WhenBelow(connection.Options.DeliveryBytesMax).WaitAsync(cancellationToken);
            Task credited;
            lock (connection.Gate)
            {
                var affordable = !connection.Budget.IsTight ? BatchRecordsMax
                    : connection.Budget.IsFull || credit?.Used > 0 ? 0 : 1;
                var wanted = Math.Min(Allowed, affordable);
                var turn = credit is null ? null : deliveries.Turns.Current;
                if (!HasEnded && (_batch.Count > 0 || (wanted > 0 && (turn is null || turn == this))))
                {
                    if (_receiving is not { IsCancellationRequested: false })
                    {
                        _receiving?.Dispose();
                        _receiving = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
                    }

                    return (wanted, turn == this, _receiving.Token);
                }

                if (deliveries.Left > 0)
                {
                    // This consumer cannot use the channel's credit, but the next one may.
                    deliveries.Turns.End(this);
                }

                credited = deliveries.Credited;
            }

            source.Receiver.ReportNoCredit();
            await WaitAsync(credited, cancellationToken);
        }

        throw new ClusterLogException(ErrorCode.UnknownSubscription, "The queue was deleted.");
    }

    /// <summary>Takes only the records that are ready, because the channel's other consumers are waiting.</summary>
    private async Task<IReadOnlyList<LeasedRecord>> ReceiveInTurnAsync(int wanted, CancellationToken cancellationToken)
    {
        var receiving = _large.ReceiveAsync(wanted, TimeSpan.Zero, cancellationToken).AsTask();
        await ((Task)receiving).WaitAsync(TurnMax, connection.Time, CancellationToken.None)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (!receiving.IsCompleted)
        {
            lock (connection.Gate)
            {
                deliveries.Turns.End(this);
            }
        }

        try
        {
            return await receiving;
        }
        catch (ClusterLogException error) when (error.IsTransient || IsUnknown(error.Code))
        {
            // The long poll that follows retries without limit, and notices a deletion.
            return [];
        }
    }

    /// <summary>A leader may not have heard of a new queue yet.</summary>
    private static bool IsUnknown(ErrorCode code) =>
        code is ErrorCode.UnknownSubscription or ErrorCode.UnknownTopic or ErrorCode.UnknownPartition;

    /// <summary>Keeps records only while the socket is behind. Those without credit go back to the queue.</summary>
    private void SendBatch(bool hasTurn)
    {
        lock (connection.Gate)
        {
            while (_sent < _batch.Count && Allowed > 0 && !HasEnded && connection.CloseReason is null
                && connection.Outbox.Length < connection.Options.DeliveryBytesMax)
            {
                deliveries.Send(source, _batch[_sent++], credit, tag);
            }

            deliveries.Flush();
            if (hasTurn)
            {
                deliveries.Turns.End(this);
            }

            deliveries.Turns.PauseIfOutOfCredit();
            if (_sent < _batch.Count && Allowed > 0)
            {
                return;
            }
        }

        ReturnUnsent();
    }

    private void ReturnUnsent()
    {
        if (_sent < _batch.Count)
        {
            source.Receiver.Settle([.. _batch.Skip(_sent)], SettleVerb.Return);
        }

        SetBatch([]);
        _large.EndBatch();
    }

    private void SetBatch(IReadOnlyList<LeasedRecord> batch)
    {
        var bytes = batch.Sum(static leased => 256L + leased.Record.PayloadBytes) - _large.BytesOf(batch);
        connection.Charge(bytes - _batchBytes);
        (_batch, _sent, _batchBytes) = (batch, 0, bytes);
    }
}
