using ClusterLog.Protocol.Catalog;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>Adds, renews or removes an attachment, and resets the queue's idle time.</summary>
/// <param name="QueueId">0 for any queue of that name.</param>
/// <param name="AttachmentId">Random and positive; 0 only resets the idle time.</param>
/// <param name="Role">0 removes the attachment.</param>
/// <param name="TimeoutMs">How long to wait for the commit.</param>
[WireRequest<AttachQueueResponse>(67, Quota = ApiQuota.Essential)]
internal sealed partial record AttachQueueRequest(
    string Queue, long QueueId, long AttachmentId, AttachmentRole Role, int HeartbeatTimeoutMs, int TimeoutMs)
{
    /// <summary>For gateways: the broker session that the attachment ends with. Needs feature level 24.</summary>
    [WireOptional]
    public long Session { get; init; }

    /// <summary>The consumer's priority, which is stored with the attachment from feature level 24.</summary>
    [WireOptional]
    public int Priority { get; init; }
}

/// <summary>The attachment is as requested.</summary>
[WireRecord]
internal sealed partial record AttachQueueResponse(long QueueId);
