using ClusterLog.Client;

namespace ClusterLog.Queues;

/// <summary>The measurements of `benchmarks/run network` that the CLI cannot make.</summary>
internal static class NetworkProbes
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(200);

    /// <summary>Prints the milliseconds of each of a series of transactions on the two partitions of "pair".</summary>
    public static async Task TimeTransactionsAsync(string[] brokers, int count, TimeProvider time)
    {
        await using var client = new ClusterLogClient(new() { Bootstrap = brokers });
        await using var producer = client.CreateTransactionalProducer(
            "native", new() { Producer = new() { Linger = TimeSpan.Zero } });
        var record = new ProducerRecord("pair", new byte[100]);
        for (var i = 0; i < count; i++)
        {
            var start = time.GetTimestamp();
            await using var transaction = await producer.BeginTransactionAsync();
            await Task.WhenAll(
                transaction.ProduceAsync(record with { Partition = 0 }),
                transaction.ProduceAsync(record with { Partition = 1 }));
            await transaction.CommitAsync();
            Console.WriteLine(time.GetElapsedTime(start).TotalMilliseconds);
        }
    }

    /// <summary>
    /// Prints how many records of "backlog" the cluster has and how many one broker has, until the process is killed.
    /// </summary>
    public static async Task WatchBacklogAsync(string[] brokers, int broker, TimeProvider time)
    {
        await using var client = new ClusterLogClient(new() { Bootstrap = brokers });
        while (true)
        {
            var status = await client.Admin.GetClusterStatusAsync();
            var partitions = status.Groups.Where(static group => group.Topic == "backlog").ToList();
            var total = partitions.Sum(static group =>
                group.Replicas.Select(static replica => replica.NextOffset.Value).DefaultIfEmpty().Max());
            var held = partitions.SelectMany(static group => group.Replicas)
                .Where(replica => replica.BrokerId.Value == broker)
                .Sum(static replica => replica.NextOffset.Value);
            Console.WriteLine($"{total} {held}");
            await Task.Delay(PollInterval, time);
        }
    }
}
