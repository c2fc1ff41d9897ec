using ClusterLog.Amqp.Topology;
using ClusterLog.Amqp.Wire;
using ClusterLog.Client;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Catalog;
using ClusterLog.Protocol.Security;

namespace ClusterLog.Amqp.Consuming;

/// <summary>Pushes a queue's messages to a channel, leasing only as many as its credit allows. No credit means no-ack mode.</summary>
internal sealed class Consumer(
    ConnectionState connection, VirtualHost host, Deliveries deliveries, QueueSource source,
    QueueAttachment attachment, string tag, Credit? credit)
    : IAsyncDisposable
{
    private const int BatchRecordsMax = 1_000;

    /// <summary>How often a consumer without credit checks for free memory and for its queue's deletion.</summary>
    private static readonly TimeSpan CheckInterval = TimeSpan.FromMilliseconds(500);

    private readonly CancellationTokenSource _stopping = CancellationTokenSource.CreateLinkedTokenSource(connection.Closing, attachment.Lost);
    private IReadOnlyList<LeasedRecord> _batch = [];
    private int _sent;
    private long _batchBytes;
    private Task _run = Task.CompletedTask;

    public QueueSource Source => source;

    /// <summary>Once true, the consumer sends no more frames.</summary>
    public bool HasEnded { get; private set; }

    private int Allowed => credit is null ? int.MaxValue : Math.Min(Math.Min(credit.Left, deliveries.Shared.Left), deliveries.Room);

    public void Start() => _run = Task.Run(RunAsync);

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
        _stopping.Dispose();
        await attachment.DisposeAsync();
    }

    private async Task RunAsync()
    {
        try
        {
            await ProcessAsync(_stopping.Token);
        }
        catch (Exception error) when (error is OperationCanceledException or ObjectDisposedException or ClusterLogException { Code: ErrorCode.UnknownSubscription })
        {
            lock (connection.Gate)
            {
                if (!HasEnded && connection is { WantsCancels: true, CloseReason: null })
                {
                    HasEnded = true;
                    connection.Outbox.Begin(deliveries.Channel, Method.BasicCancel).Text(tag).Bit(true).End();
                }
            }
        }
        catch (Exception error)
        {
            connection.Close(error is ClusterLogException known ? AmqpException.From(known) : new(ReplyCode.InternalError, error.Message));
        }

        await source.StopAsync();
        source.Receiver.Settle([.. _batch.Skip(_sent)], SettleVerb.Return);
        SetBatch([]);
    }

    private async Task ProcessAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            await (source.Queue.Definition.SingleActiveConsumer
                ? host.UntilAsync(IsActive, cancellationToken)
                : Task.CompletedTask);
            var wanted = await WaitForCreditAsync(cancellationToken);
            if (_batch.Count == 0)
            {
                SetBatch(await source.Receiver.ReceiveAsync(wanted, Timeout.InfiniteTimeSpan, cancellationToken));
            }

            lock (connection.Gate)
            {
                while (_sent < _batch.Count && Allowed > 0 && !HasEnded && connection.CloseReason is null && connection.Outbox.Length < connection.Options.DeliveryBytesMax)
                {
                    deliveries.Send(source, _batch[_sent++], credit, tag);
                }

                deliveries.Flush();
            }

            if (_sent == _batch.Count)
            {
                SetBatch([]);
            }
        }
    }

    private async ValueTask<int> WaitForCreditAsync(CancellationToken cancellationToken)
    {
        while (host.Exists(source.Queue))
        {
            cancellationToken.ThrowIfCancellationRequested();
            await connection.Outbox.WhenBelow(connection.Options.DeliveryBytesMax).WaitAsync(cancellationToken);
            Task credited;
            lock (connection.Gate)
            {
                var affordable = _batch.Count > 0 || !connection.Budget.IsTight ? BatchRecordsMax : connection.Budget.IsFull || credit?.Used > 0 ? 0 : 1;
                if (Math.Min(Allowed, affordable) is > 0 and var wanted && !HasEnded)
                {
                    return wanted;
                }

                credited = deliveries.Credited;
            }

            await credited.WaitAsync(CheckInterval, connection.Time, cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        throw new ClusterLogException(ErrorCode.UnknownSubscription, "The queue was deleted.");
    }

    /// <summary>The single active consumer is the one that attached first.</summary>
    private bool IsActive() => !host.Exists(source.Queue) || attachment.Id == host.Broker.Catalog
        .List(Attachment.Kind, AclResourceType.Subscription, source.Queue.Subscription)
        .OrderBy(static entry => entry.Version).Select(Attachment.Of).FirstOrDefault(static one => one.Role != AttachmentRole.Owner)?.Id;

    private void SetBatch(IReadOnlyList<LeasedRecord> batch)
    {
        var bytes = batch.Sum(static leased => 256L + leased.Record.PayloadBytes);
        connection.Charge(bytes - _batchBytes);
        (_batch, _sent, _batchBytes) = (batch, 0, bytes);
    }
}
