namespace ClusterLog.Broker.Foundation.Telemetry;

/// <summary>
/// What has come into one topic and gone out of it by this broker, since its start. Thread-safe; to count takes neither a lock nor
/// memory.
/// </summary>
internal sealed class TopicTraffic(string topic)
{
    private long _recordsIn;
    private long _bytesIn;
    private long _recordsOut;
    private long _bytesOut;

    public string Topic { get; } = topic;

    /// <summary>Records acknowledged.</summary>
    public long RecordsIn => Interlocked.Read(ref _recordsIn);

    /// <summary>Bytes of their batches.</summary>
    public long BytesIn => Interlocked.Read(ref _bytesIn);

    /// <summary>Records sent to consumers.</summary>
    public long RecordsOut => Interlocked.Read(ref _recordsOut);

    /// <summary>Bytes of their batches.</summary>
    public long BytesOut => Interlocked.Read(ref _bytesOut);

    public void Produced(int records, int bytes)
    {
        Interlocked.Add(ref _recordsIn, records);
        Interlocked.Add(ref _bytesIn, bytes);
    }

    public void Fetched(long records, long bytes)
    {
        Interlocked.Add(ref _recordsOut, records);
        Interlocked.Add(ref _bytesOut, bytes);
    }
}
