using ClusterLog.Amqp.Messages;
using ClusterLog.Client;
using ClusterLog.Protocol;

namespace ClusterLog.Amqp.Publishing;

/// <summary>A publish without an outcome. Its owner changes it under the connection's gate.</summary>
internal sealed record PendingPublish(
    Confirms Owner, long Sequence, int Bytes, bool MayOverflow, bool IsRouted, bool IsByName)
{
    public bool IsLarge { get; init; }

    public bool IsAbandoned { get; set; }

    public Message? Returnable { get; init; }

    public Action? OnDone { get; set; }

    public string? Exchange { get; init; }

    public long RoutedAt { get; init; }

    public int Copies { get; set; }

    public ClusterLogException? Error { get; set; }

    /// <summary>Why a bound queue did not get its copy, where that matters only if no other queue does.</summary>
    public ClusterLogException? Refusal { get; set; }

    /// <summary>Whether any queue has stored a copy.</summary>
    public bool IsStored { get; set; }

    /// <summary>
    /// Whether RabbitMQ would drop it too: it has no queue, its queue was deleted, or it is in or behind a batch
    /// that overflowed. Also if it is invalid, and so was returned.
    /// </summary>
    public bool IsDroppable => !IsRouted || Error?.Code is ErrorCode.TopicRecreated or ErrorCode.SchemaViolation
        || (Error == Refusal && Error?.Code is not (ErrorCode.TopicRestoring or ErrorCode.AccessDenied))
        || (MayOverflow
            && Error?.Code is ErrorCode.QueueFull or ErrorCode.OutOfOrderSequence or ErrorCode.UnknownProducer);

    public void OnDelivery(DeliveryReport report) => Owner.OnDelivery(this, report);
}
