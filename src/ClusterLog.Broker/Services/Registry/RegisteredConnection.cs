using ClusterLog.Protocol;
using ClusterLog.Protocol.Tracking;

namespace ClusterLog.Broker.Services.Registry;

/// <summary>One connection in the <see cref="ConnectionRegistry"/>. Thread safe.</summary>
internal sealed class RegisteredConnection
{
    private readonly Lock _gate = new();
    private readonly TimeProvider _time;
    private readonly long _openedAt;
    private Totals _older;
    private Totals _newer;

    public RegisteredConnection(TrackedConnection tracked, TimeProvider time)
    {
        (Tracked, _time, _openedAt) = (tracked, time, time.GetTimestamp());
        _older = _newer = new(_openedAt, 0, 0);
    }

    public required string Id { get; init; }

    /// <summary>Rises with each connection that the broker accepts.</summary>
    public required long Number { get; init; }

    public required ConnectionProtocol Protocol { get; init; }

    public required string Address { get; init; }

    public required bool IsEncrypted { get; init; }

    public TrackedConnection Tracked { get; }

    public TimeSpan Age => _time.GetElapsedTime(_openedAt);

    /// <summary>Bytes per second since the sample before the last, over at least one second.</summary>
    public (long In, long Out) MeasureRates()
    {
        lock (_gate)
        {
            var (bytesIn, bytesOut) = Tracked.Bytes;
            var seconds = Math.Max(1, _time.GetElapsedTime(_older.At).TotalSeconds);
            return ((long)((bytesIn - _older.BytesIn) / seconds), (long)((bytesOut - _older.BytesOut) / seconds));
        }
    }

    public void Sample()
    {
        Tracked.Uses.Age();
        lock (_gate)
        {
            var (bytesIn, bytesOut) = Tracked.Bytes;
            (_older, _newer) = (_newer, new(_time.GetTimestamp(), bytesIn, bytesOut));
        }
    }

    private readonly record struct Totals(long At, long BytesIn, long BytesOut);
}
