using ClusterLog.Protocol.Serialization;
using ClusterLog.Raft;
using ClusterLog.Replication.Peers;

namespace ClusterLog.Broker.Controllers.Paths;

/// <summary>
/// Measures a link that is not full. Its traffic does not tell what it could carry, because producers that wait for one
/// thin link send equally little over all others.
/// <code>
/// request   [126, padding]
/// response  []
/// </code>
/// </summary>
[WireRecord]
internal sealed partial record LinkProbe(ReadOnlyMemory<byte> Padding) : IPeerMessage<LinkProbe>
{
    public static readonly PeerCall<LinkProbe, NoFields> Call = new(126);

    private const int BytesMin = 32 << 10;
    private const int BytesMax = 1 << 20;

    private static readonly TimeSpan LongEnough = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan Resolution = TimeSpan.FromMilliseconds(1);
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(2);

    /// <summary>
    /// Bytes per second; 0 without an answer. The requests double until one takes long enough to be timed, so that a
    /// thin link is never held up for much longer than that.
    /// </summary>
    public static async Task<long> MeasureAsync(
        IPeerRequests peers, ReplicaId peer, TimeSpan roundTrip, TimeProvider time, CancellationToken cancellationToken)
    {
        for (var bytes = BytesMin; ; bytes *= 2)
        {
            var started = time.GetTimestamp();
            if (await Call.TryAskAsync(peers, peer, new(new byte[bytes]), Timeout, cancellationToken) is null)
            {
                return 0;
            }

            // TCP's slow start may cost a request further round trips, which say nothing about the link.
            var took = time.GetElapsedTime(started) - roundTrip;
            if (bytes == BytesMax || took >= LongEnough + (2 * roundTrip))
            {
                return (long)(bytes / Math.Max(took.TotalSeconds, Resolution.TotalSeconds));
            }
        }
    }
}
