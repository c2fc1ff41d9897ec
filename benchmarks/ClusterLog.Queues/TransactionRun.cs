using ClusterLog.Client;

namespace ClusterLog.Queues;

/// <summary>Plain and transactional producing, in turns. The first round warms up and is not counted.</summary>
internal sealed class TransactionRun(Producer plain, TransactionalProducer transactional, TimeProvider time)
{
    private static readonly TimeSpan Turn = TimeSpan.FromSeconds(3);
    private static readonly ProducerRecord Bulk = new("stream", new byte[1024]);
    private static readonly ProducerRecord Small = new("pair", new byte[100]) { Partition = 0 };

    /// <summary>Returns whether both targets are met.</summary>
    public static async Task<bool> RunAsync(string[] brokers, int rounds, TimeProvider time)
    {
        await using var client = new ClusterLogClient(new() { Bootstrap = brokers });
        var retention = new Dictionary<string, string> { ["retention.bytes"] = "32MiB" };
        await client.Admin.CreateTopicAsync(Bulk.Topic, new CreateTopicOptions { Partitions = 12, Config = retention });
        await client.Admin.CreateTopicAsync(Small.Topic, partitions: 2);
        return await CompareAsync(new() { Linger = TimeSpan.Zero }, run => run.CompareLatencyAsync(rounds))
            & await CompareAsync(new(), run => run.CompareThroughputAsync(rounds));

        async Task<bool> CompareAsync(ProducerOptions options, Func<TransactionRun, Task<bool>> compare)
        {
            await using var plain = client.CreateProducer(options);
            await using var transactional = client.CreateTransactionalProducer("benchmark", new() { Producer = options });
            return await compare(new(plain, transactional, time));
        }
    }

    private async Task<bool> CompareLatencyAsync(int rounds)
    {
        List<double> acks = [], commits = [], wholes = [];
        for (var warm = time.GetUtcNow() + Turn; time.GetUtcNow() < warm + (Turn * rounds);)
        {
            var start = time.GetTimestamp();
            await plain.ProduceAsync(Small);
            var acked = time.GetTimestamp();
            await using var transaction = await transactional.BeginTransactionAsync();
            await Task.WhenAll(transaction.ProduceAsync(Small), transaction.ProduceAsync(Small with { Partition = 1 }));
            var stored = time.GetTimestamp();
            await transaction.CommitAsync();
            if (time.GetUtcNow() > warm)
            {
                acks.Add(time.GetElapsedTime(start, acked).TotalMilliseconds);
                commits.Add(time.GetElapsedTime(stored).TotalMilliseconds);
                wholes.Add(time.GetElapsedTime(acked).TotalMilliseconds);
            }
        }

        var (ack, commit, whole) = (Median(acks), Median(commits), Median(wholes));
        Console.WriteLine($"two-partition commit, p50: {commit:F2} ms against a plain ack of {ack:F2} ms, ratio {commit / ack:F2}, target at most 4");
        Console.WriteLine($"the whole transaction, p50: {whole:F2} ms, ratio {whole / ack:F2}");
        Samples.Record("commit", [.. commits.Chunk(commits.Count / rounds).Take(rounds).Select(Median)]);
        return commit <= 4 * ack;
    }

    private async Task<bool> CompareThroughputAsync(int rounds)
    {
        List<(double Plain, double Transactional, double CycleMs)> results = [];
        for (var round = 0; round <= rounds; round++)
        {
            double? before = round % 2 == 0 ? await MeasurePlainAsync() : null;
            var (rate, cycleMs) = await MeasureTransactionsAsync();
            results.Add((before ?? await MeasurePlainAsync(), rate, cycleMs));
        }

        results.RemoveAt(0);
        var ratios = results.ConvertAll(static one => one.Transactional / one.Plain);
        Console.WriteLine(
            $"a commit every {Median(results.Select(static one => one.CycleMs)):F0} ms, 1 KiB records/s: {Median(results.Select(static one => one.Transactional)):N0} "
            + $"against {Median(results.Select(static one => one.Plain)):N0}, ratio {Median(ratios):F2} ({ratios.Min():F2} to {ratios.Max():F2}), target at least 0.85");
        Samples.Record("ratio", [.. ratios]);
        return Median(ratios) >= 0.85;
    }

    private Task<double> MeasurePlainAsync() => MeasureAsync(plain, Bulk, time);

    /// <summary>The records per second of one turn.</summary>
    public static async Task<double> MeasureAsync(Producer producer, ProducerRecord record, TimeProvider time)
    {
        var (start, count) = (time.GetTimestamp(), 0);
        for (; count % 64 != 0 || time.GetElapsedTime(start) < Turn; count++)
        {
            await producer.EnqueueAsync(record);
        }

        await producer.FlushAsync();
        return count / time.GetElapsedTime(start).TotalSeconds;
    }

    // Sizes each transaction so that it takes 100 ms with its commit. Enqueueing for 100 ms would fill the buffer, and commit far less often.
    private async Task<(double Rate, double CycleMs)> MeasureTransactionsAsync()
    {
        var (start, count, commits) = (time.GetTimestamp(), 0, 0);
        for (var size = 5_000; time.GetElapsedTime(start) < Turn; commits++)
        {
            await using var transaction = await transactional.BeginTransactionAsync();
            for (var i = 0; i < size; i++, count++)
            {
                await transaction.EnqueueAsync(Bulk);
            }

            await transaction.CommitAsync();
            size = 1 + (int)(count * 100.0 / time.GetElapsedTime(start).TotalMilliseconds);
        }

        var elapsed = time.GetElapsedTime(start);
        return (count / elapsed.TotalSeconds, elapsed.TotalMilliseconds / commits);
    }

    public static double Median(IEnumerable<double> values)
    {
        double[] sorted = [.. values.Order()];
        return (sorted[(sorted.Length - 1) / 2] + sorted[sorted.Length / 2]) / 2;
    }
}
