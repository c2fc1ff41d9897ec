using ClusterLog.Protocol.Batches;

namespace ClusterLog.Client.Producing;

/// <summary>
/// Decides whether a partition may send another batch. A leader recognizes only a producer's latest batches, and an unsettled batch must
/// stay among them. So the window counts from the oldest unsettled batch, whatever was settled after it.
/// </summary>
internal sealed class SendWindow(ProducerOptions options)
{
    /// <summary>With so many requests on a connection, a partial batch waits: see <see cref="Spacing"/>.</summary>
    public const int BusyRequests = 16;

    /// <summary>On a slower path, a longer queue would only bring requests closer to their timeout.</summary>
    public static readonly TimeSpan RoundTripMax = TimeSpan.FromMilliseconds(200);

    // Brokers take a sequence for a retry only up to 2^24 records back.
    private const int LargeRecordsMax = 1 << 18;

    // Below this, waiting for an answer costs less than the additional requests.
    private static readonly TimeSpan LongRoundTrip = TimeSpan.FromMilliseconds(10);

    // Without sequences a leader cannot tell that a batch overtook another, so only one may be in flight.
    private readonly int _batchesMax = options.Idempotent ? options.RequestsInFlightPerPartitionMax : 1;
    private TimeSpan? _latest;
    private TimeSpan? _shortest;

    /// <summary>
    /// The time between two partial batches for a busy broker that spreads the window over a long round trip. Null
    /// if they should wait for an answer: it comes soon, or it is late because requests queue in the broker.
    /// </summary>
    public TimeSpan? Spacing => _shortest >= LongRoundTrip && _latest <= _shortest * 1.25
        ? _latest / _batchesMax
        : null;

    /// <summary>Takes the time from a batch's first attempt to its outcome; null after an error.</summary>
    public void OnSettled(TimeSpan? roundTrip)
    {
        _latest = roundTrip;

        // After an error, the partition may have another leader.
        if (roundTrip is null || _shortest is null || roundTrip < _shortest)
        {
            _shortest = roundTrip;
        }
    }

    /// <param name="inFlight">The unsettled batches, oldest first.</param>
    /// <param name="next">The number of the next batch.</param>
    public bool HasRoom(List<ProducerBatch> inFlight, long next) => inFlight.Count == 0 || next - inFlight[0].Number < _batchesMax;

    /// <summary>Whether a full window may grow, because the broker remembers the batches beyond it as <see cref="LargeBatches"/>.</summary>
    /// <param name="remembered">From the broker's handshake.</param>
    /// <param name="requests">In flight on the connection, for all partitions. If these fill the network path, more gain nothing.</param>
    public bool CanGrow(List<ProducerBatch> inFlight, long next, int remembered, int requests)
    {
        var isFast = _latest <= RoundTripMax;
        if (!isFast || _batchesMax < ProducerOptions.DefaultRequestsInFlight
            || Math.Max(requests, next - inFlight[0].Number) >= remembered)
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
