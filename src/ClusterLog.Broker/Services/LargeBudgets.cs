using ClusterLog.Broker.Foundation;
using ClusterLog.Broker.Foundation.Options;

namespace ClusterLog.Broker.Services;

/// <summary>
/// The memory that large frames of all connections may take. They are acquired in the order of the properties, and
/// the last is independent, so there is no deadlock. Small requests never wait for any of them.
/// </summary>
internal sealed class LargeBudgets(LimitOptions limits, TimeProvider time)
{
    private const int Share = 8;

    /// <summary>Requests that are being received, or wait to be started.</summary>
    public ByteGate Requests { get; } = new(limits.BytesBufferedMax / Share, time);

    /// <summary>Batches that wait for their commit. More would only queue up at the peers and disks.</summary>
    public ByteGate Commits { get; } = new(limits.BytesWaitingMax / Share, time);

    /// <summary>Responses that their clients have not read.</summary>
    public ByteGate Responses { get; } = new(limits.BytesBufferedMax / Share, time);
}
