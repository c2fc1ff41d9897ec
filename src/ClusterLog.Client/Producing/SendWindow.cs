using ClusterLog.Protocol.Batches;

namespace ClusterLog.Client.Producing;

/// <summary>
/// Decides whether a partition may send another batch. A leader recognizes only a producer's latest batches, and an unsettled batch must
/// stay among them. So the window counts from the oldest unsettled batch, whatever was settled after it.
/// </summary>
internal sealed class SendWindow(ProducerOptions options)
{
    /// <summary>With so many requests on a connection, a partial batch waits for its partition's answers.</summary>
    public const int BusyRequests = 16;

    /// <summary>On a slower path, a longer queue would only bring requests closer to their timeout.</summary>
    public static readonly TimeSpan RoundTripMax = TimeSpan.FromMilliseconds(200);

    // Brokers take a sequence for a retry only up to 2^24 records back.
    private const int LargeRecordsMax = 1 << 18;

    // Without sequences a leader cannot tell that a batch overtook another, so only one may be in flight.
    private readonly int _batchesMax = options.Idempotent ? options.RequestsInFlightPerPartitionMax : 1;
    private bool _isFast;

    /// <summary>Takes the time from a batch's first attempt to its outcome; null after an error.</summary>
    public void OnSettled(TimeSpan? roundTrip) => _isFast = roundTrip <= RoundTripMax;

    /// <param name="inFlight">The unsettled batches, oldest first.</param>
    /// <param name="next">The number of the next batch.</param>
    public bool HasRoom(List<ProducerBatch> inFlight, long next) => inFlight.Count == 0 || next - inFlight[0].Number < _batchesMax;

    /// <summary>Whether a full window may grow, because the broker remembers the batches beyond it as <see cref="LargeBatches"/>.</summary>
    /// <param name="remembered">From the broker's handshake.</param>
    /// <param name="requests">In flight on the connection, for all partitions. If these fill the network path, more gain nothing.</param>
    public bool CanGrow(List<ProducerBatch> inFlight, long next, int remembered, int requests)
    {
        if (!_isFast || _batchesMax < ProducerOptions.DefaultRequestsInFlight || Math.Max(requests, next - inFlight[0].Number) >= remembered)
        {
            return false;
        }

        foreach (var batch in inFlight)
        {
            if (next - batch.Number >= _batchesMax && !IsLarge(batch.Bytes.Span))
            {
                return false;
            }
        }

        return true;
    }

    // The broker measures a batch after it has removed duplicate message ids.
    private static bool IsLarge(ReadOnlySpan<byte> batch) =>
        batch.Length >= LargeBatches.BytesMin && RecordBatchHeader.TryRead(batch, out var header)
        && header.RecordCount <= LargeRecordsMax && !DeliveryBlock.MayHaveMessageIds(batch, header);
}
