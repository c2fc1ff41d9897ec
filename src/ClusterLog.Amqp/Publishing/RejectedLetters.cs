using ClusterLog.Amqp.Model;
using ClusterLog.Amqp.Topology;
using ClusterLog.Client;
using ClusterLog.Client.Records;
using ClusterLog.Protocol;

namespace ClusterLog.Amqp.Publishing;

/// <summary>
/// Implements <c>x-overflow=reject-publish-dlx</c>: puts the copies that a full queue refuses into its dead-letter
/// buffer, in order. Thread safe.
/// </summary>
internal sealed class RejectedLetters(VirtualHost host, AmqpOptions options) : IAsyncDisposable
{
    private static readonly RecordHeader Reason = RecordHeader.Text(LetterHeaders.Reason, "overflow");

    private readonly Lock _gate = new();

    // Brokers let a routing login write to the buffer of a queue that its user can publish to.
    private readonly QueueWriter _writer = new(host.ForRouting(), options);
    private Task _enqueued = Task.CompletedTask;
    private bool _isDisposed;

    /// <summary>
    /// Returns the callback for a copy's report. It passes a refusal on after the letter is stored, so that the letter
    /// counts as an uncommitted publish until then.
    /// </summary>
    public Action<DeliveryReport> Watch(string buffer, ProducerRecord copy, Action<DeliveryReport> onDelivery)
    {
        var letter = new ProducerRecord(buffer, copy.Value.GetValueOrDefault().ToArray())
        {
            Headers = [.. copy.Headers ?? [], Reason],
        };
        return report =>
        {
            if (!IsOverflow(report) || !TryEnqueue(letter, () => onDelivery(report)))
            {
                onDelivery(report);
            }
        };
    }

    public async ValueTask DisposeAsync()
    {
        lock (_gate)
        {
            _isDisposed = true;
        }

        await _enqueued;
        await _writer.DisposeAsync();
    }

    /// <summary>A batch behind one that overflowed fails for its sequence number.</summary>
    private static bool IsOverflow(DeliveryReport report) =>
        report.Error?.Code is ErrorCode.QueueFull or ErrorCode.OutOfOrderSequence or ErrorCode.UnknownProducer;

    private bool TryEnqueue(ProducerRecord letter, Action onEnd)
    {
        lock (_gate)
        {
            _enqueued = _isDisposed ? _enqueued : EnqueueAsync(_enqueued, letter, onEnd);
            return !_isDisposed;
        }
    }

    private async Task EnqueueAsync(Task previous, ProducerRecord letter, Action onEnd)
    {
        await previous.ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
        try
        {
            if (host.Broker.FindSubscription(letter.Topic) is var (topic, id))
            {
                // Like an auto-delete queue's topic, the client should forget it once it is deleted.
                var buffer = new Queue(topic, topic, topic, id, QueueDefinition.Native with { AutoDelete = true });
                await _writer.EnqueueAsync(buffer, letter, _ => onEnd(), CancellationToken.None);
                return;
            }
        }
        catch (Exception error) when (error is ClusterLogException or ObjectDisposedException)
        {
            // The publish is nacked in any case, so its sender knows that the queue does not have it.
        }

        onEnd();
    }
}
