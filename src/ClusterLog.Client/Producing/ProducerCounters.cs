using ClusterLog.Client.Telemetry;
using ClusterLog.Protocol;

namespace ClusterLog.Client.Producing;

/// <summary>What a producer has done, for itself and for the client's meter. Written by its loop alone, read by anyone.</summary>
internal sealed class ProducerCounters
{
    private long _batches;
    private long _batchBytes;
    private long _retries;
    private long _acknowledged;
    private long _failed;
    private long _moves;

    /// <summary>How often records have moved to other batches, after a topic has grown.</summary>
    public long Moves => Interlocked.Read(ref _moves);

    public void CountMove() => Interlocked.Increment(ref _moves);

    public void CountBatch(string topic, int bytes)
    {
        Interlocked.Increment(ref _batches);
        Interlocked.Add(ref _batchBytes, bytes);
        ClientMeter.CountBatch(topic, bytes);
    }

    public void CountRetries(string topic, int batches)
    {
        Interlocked.Add(ref _retries, batches);
        ClientMeter.CountRetries(topic, batches);
    }

    public void CountRecords(string topic, int count, TimeSpan? sendTime, ErrorCode? error)
    {
        Interlocked.Add(ref error is null ? ref _acknowledged : ref _failed, count);
        ClientMeter.CountSent(topic, count, sendTime, error);
    }

    public ProducerStatistics Read(long bufferedBytes) => new(
        Interlocked.Read(ref _batches),
        Interlocked.Read(ref _batchBytes),
        Interlocked.Read(ref _retries),
        Interlocked.Read(ref _acknowledged),
        Interlocked.Read(ref _failed),
        bufferedBytes);
}
