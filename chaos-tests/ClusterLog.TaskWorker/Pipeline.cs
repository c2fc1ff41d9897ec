using System.Globalization;
using System.Text;
using ClusterLog.Client;

namespace ClusterLog.TaskWorker;

/// <summary>
/// The load of the backup scenario; runs until it is killed. A transactional group turns each order into a debit, a job and a compacted
/// record. A transactional worker turns each job into a credit. A plain worker mails each order, or dead-letters every hundredth.
/// </summary>
internal static class Pipeline
{
    private static readonly string[] Outputs = ["debits", "jobs", "latest"];

    public static async Task RunAsync(string brokers, int ordersPerSecond)
    {
        await using var client = new ClusterLogClient(new ClusterLogClientOptions { Bootstrap = brokers.Split(',') });
        await using var producer = client.CreateProducer();
        await using var billing = client.CreateTransactionalProducer("billing");
        await using var paying = client.CreateTransactionalProducer("paying");
        await await Task.WhenAny(
            FeedAsync(producer, ordersPerSecond),
            billing.ConsumeAsync(new GroupConsumerOptions { Group = "billing", Topics = ["orders"] }, static async (order, output, token) =>
            {
                foreach (var topic in Outputs)
                {
                    await output.EnqueueAsync(new(topic, order.Value) { Key = order.Key }, token);
                }
            }),
            paying.WorkAsync(
                "paying", static async (job, output, token) => await output.EnqueueAsync(new("credits", job.Record.Value), token), new WorkerOptions { Prefetch = 256 }),
            client.WorkAsync(
                "mailing",
                async (order, token) => await (order.Record.Value!.Value.Span.EndsWith("00"u8)
                    ? throw new InvalidOperationException("No address.")
                    : producer.ProduceAsync(new("mails", order.Record.Value), token)),
                new WorkerOptions { Workers = 64 }));
    }

    private static async Task FeedAsync(Producer producer, int ordersPerSecond)
    {
        using var timer = new PeriodicTimer(TimeSpan.FromMilliseconds(20), TimeProvider.System);
        for (var order = 0; await timer.WaitForNextTickAsync();)
        {
            for (var end = order + (ordersPerSecond / 50); order < end; order++)
            {
                await producer.EnqueueAsync(new("orders", Text(order)) { Key = Text(order % 97), Headers = [new("tenant", Text(order % 7))] });
            }
        }
    }

    private static byte[] Text(int number) => Encoding.UTF8.GetBytes(number.ToString(CultureInfo.InvariantCulture));
}
