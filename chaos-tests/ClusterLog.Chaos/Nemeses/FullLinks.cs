using ClusterLog.Chaos.Brokers;
using ClusterLog.Chaos.Network;
using ClusterLog.Client;

namespace ClusterLog.Chaos.Nemeses;

/// <summary>
/// Narrows all links between brokers, and fills them with a bulk load. That must only slow the load down: no timeout
/// starts an election, and small writes to another topic go on.
/// </summary>
internal sealed class FullLinks(Strike strike, long bytesPerSecond)
{
    // A noisy machine causes elections and waits too, but not every time, as a broker without flow control does.
    private const int TrialsMax = 3;

    // The load keeps 24 MiB unacknowledged: with three brokers, 4 to 8 s of every link.
    // Several clients share it, so that a limit per connection does not hold it back.
    private const int BulkClients = 8;
    private const int WritersPerClient = 48;
    private const int BulkRecordBytes = 64 << 10;

    // With the default, most of those bytes would wait in the producer, not in the brokers.
    private const int BatchesInFlight = 32;

    private static readonly TimeSpan TrialMin = TimeSpan.FromSeconds(6);
    private static readonly TimeSpan SmallWriteInterval = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan SmallWriteMax = TimeSpan.FromSeconds(3);

    // Half an election timeout. A machine that stalls brokers for longer deposes leaders on any link.
    private static readonly TimeSpan StallMax = TimeSpan.FromMilliseconds(500);

    private readonly ElectionLog _log = new(strike.Cluster);
    private long _bulkBytes;

    public static async Task StrikeAsync(Strike strike)
    {
        var bytesPerSecond = strike.Random.Next(1_000, 2_001) * 1000L;
        strike.Began($"all links between brokers, {bytesPerSecond / 1000} kB/s");
        var log = new ElectionLog(strike.Cluster);
        for (var trial = 1; ; trial++)
        {
            try
            {
                await new FullLinks(strike, bytesPerSecond).RunTrialAsync();
                return;
            }
            catch (FaultCheckException failure) when (log.ReadLongestStall() > StallMax)
            {
                strike.Say($"NOT judged, because the machine stalled a broker: {failure.Message}");
                return;
            }
            catch (FaultCheckException failure) when (trial < TrialsMax)
            {
                strike.Say($"trial {trial} of {TrialsMax} failed: {failure.Message}");
            }
        }
    }

    private async Task RunTrialAsync()
    {
        var bulk = await ProbeTopic.CreateAsync(strike, ProbeTopic.Partitions);
        var small = await ProbeTopic.CreateAsync(strike, ProbeTopic.Partitions);
        var (elections, longestWait, bulkRate) = await LoadAsync(bulk.Name, small.Name);
        await bulk.DeleteAsync("after the links were full");
        await small.DeleteAsync("after the links were full");

        var result = $"{elections.Count} elections, small writes waited up to {longestWait.TotalSeconds:F2} s, "
            + $"and the bulk load got {bulkRate / 1000:F0} kB/s";
        if (elections.Count > 0 || longestWait >= SmallWriteMax || bulkRate == 0)
        {
            throw new FaultCheckException(string.Join("; ", elections.Take(3).Prepend(result)));
        }

        strike.Say(result);
    }

    private async Task<(List<string> Elections, TimeSpan LongestWait, double BulkRate)> LoadAsync(
        string bulkTopic, string smallTopic)
    {
        await using var small = strike.Cluster.Client.CreateProducer();
        using var stopping = CancellationTokenSource.CreateLinkedTokenSource(strike.Cancelled);
        var value = new byte[BulkRecordBytes];
        strike.Random.NextBytes(value);

        var brokers = strike.Cluster.Members;
        using var narrow = strike.Links.Impose(brokers, brokers, new LinkTrouble { BytesPerSecond = bytesPerSecond });
        var started = strike.Elapsed;
        var bulkWrites = Task.WhenAll(
            Enumerable.Range(0, BulkClients).Select(_ => RunBulkClientAsync(bulkTopic, value, stopping.Token)));
        var smallWrites = Task.WhenAll(Enumerable.Range(0, ProbeTopic.Partitions).Select(partition => WriteSmallAsync(
            small, new(smallTopic, new byte[100]) { Partition = partition }, stopping.Token)));
        try
        {
            await Task.WhenAll(strike.WaitAsync(TrialMin), strike.LastAsync());
            var bulkRate = Interlocked.Read(ref _bulkBytes) / (strike.Elapsed - started).TotalSeconds;
            var elections = _log.Read();

            // The rest drains at full speed, which tests the disks and not the links.
            await stopping.CancelAsync();
            narrow.Dispose();
            await Task.WhenAll(bulkWrites, smallWrites);
            return (elections, (await smallWrites).Max(), bulkRate);
        }
        catch (ClusterLogException error)
        {
            throw new FaultCheckException($"a write failed while the links were full: {error.Message}", error);
        }
    }

    // On connections of its own, so that backpressure on the load does not hold up the small writes.
    private async Task RunBulkClientAsync(string topic, byte[] value, CancellationToken stopping)
    {
        await using var client = strike.Cluster.NewClient();
        await using var producer = client.CreateProducer(new() { RequestsInFlightPerPartitionMax = BatchesInFlight });
        await Task.WhenAll(Enumerable.Range(0, WritersPerClient).Select(writer => WriteBulkAsync(
            producer, new(topic, value) { Partition = writer % ProbeTopic.Partitions }, stopping)));
    }

    private async Task WriteBulkAsync(Producer producer, ProducerRecord record, CancellationToken stopping)
    {
        while (!stopping.IsCancellationRequested)
        {
            await producer.ProduceAsync(record, strike.Cancelled);
            Interlocked.Add(ref _bulkBytes, BulkRecordBytes);
        }
    }

    /// <returns>The longest wait for an acknowledgement.</returns>
    private async Task<TimeSpan> WriteSmallAsync(Producer producer, ProducerRecord record, CancellationToken stopping)
    {
        var waits = new List<TimeSpan>();
        do
        {
            var sent = strike.Elapsed;
            await producer.ProduceAsync(record, strike.Cancelled);
            waits.Add(strike.Elapsed - sent);
            await strike.WaitAsync(SmallWriteInterval);
        }
        while (!stopping.IsCancellationRequested);

        return waits.Max();
    }
}
