using ClusterLog.Client;

namespace ClusterLog.Cli.Connection;

/// <summary>Where `produce` puts records: a producer, or a spool, which reports no deliveries.</summary>
internal interface IRecordSink
{
    /// <summary>Hands over one record; waits while the buffer is full. The record's bytes may be reused afterwards.</summary>
    ValueTask EnqueueAsync(ProducerRecord record, Action<DeliveryReport> onDelivery, CancellationToken cancellationToken);

    /// <summary>Completes when everything handed over before has been acknowledged or has failed.</summary>
    Task FlushAsync(CancellationToken cancellationToken);
}
