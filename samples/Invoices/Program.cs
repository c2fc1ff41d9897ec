// At the end of the month 10,000 invoices are due within a second, and the office writes 100 a second. Its workers crash now and then, and
// some invoices cannot be written at all: they end in the dead letters, and are redriven once the reason is mended.
//
//   dotnet run --project samples/Invoices             about two minutes, with a broker in this process
//   dotnet run --project samples/Invoices -- 1000     a shorter burst
//
// Ends with 0 if every invoice was written.
using System.Diagnostics;
using System.Text.Json;
using ClusterLog.Client;
using ClusterLog.Client.Testing;
using ClusterLog.Protocol;
using Invoices;

var count = 10_000;
if (args.Length > 1 || (args.Length == 1 && !(int.TryParse(args[0], out count) && count > 0)))
{
    Console.Error.WriteLine("Usage: Invoices [COUNT]");
    return 2;
}

await using var cluster = await TestCluster.StartAsync();
await using var client = cluster.CreateClient();
await client.Admin.CreateTopicAsync("invoices", partitions: 3);
await client.Admin.CreateSubscriptionAsync(Office.Subscription, "invoices", new SubscriptionOptions
{
    Settings = new Dictionary<string, string> { [SubscriptionSetting.Lease] = "3s", [SubscriptionSetting.Backoff] = "100ms" },
});

using var closing = new CancellationTokenSource();
var office = new Office(cluster.Bootstrap);
var working = office.Open(closing.Token);

await BurstAsync();
await WaitUntilNothingIsLeftAsync();
await foreach (var (reason, letters) in client.Admin.ReadDeadLettersAsync(Office.Subscription)
    .CountBy(letter => letter.GetHeader("clusterlog.failed.reason")!))
{
    Console.WriteLine($"{letters} dead letters: {reason}");
}

office.KnowsForeignTaxes = true;
var redrive = await client.Admin.RedriveAsync(Office.Subscription, new RedriveOptions { Rate = 50 });
Console.WriteLine($"The tax rate is entered, and {redrive.Redriven} invoices are redriven.");
await WaitUntilNothingIsLeftAsync();
await closing.CancelAsync();
await Task.WhenAll(working);

Console.WriteLine($"{office.Written} of {count} invoices are written, after {office.Crashes} crashes.");
return office.Written == count ? 0 : 1;

// As fast as the broker takes them. The producer does not notice how slow the workers are.
async Task BurstAsync()
{
    var started = Stopwatch.GetTimestamp();
    await using var producer = client.CreateProducer();
    for (var number = 1; number <= count; number++)
    {
        await producer.EnqueueAsync(new ProducerRecord("invoices", JsonSerializer.SerializeToUtf8Bytes(number)));
    }

    await producer.FlushAsync();
    Console.WriteLine($"{count} invoices taken in {Stopwatch.GetElapsedTime(started).TotalMilliseconds:F0} ms");
}

async Task WaitUntilNothingIsLeftAsync()
{
    using var seconds = new PeriodicTimer(TimeSpan.FromSeconds(1));
    while (await seconds.WaitForNextTickAsync() && !working.Any(worker => worker.IsFaulted))
    {
        var queue = await client.Admin.DescribeSubscriptionAsync(Office.Subscription);
        Console.WriteLine($"{office.Written,7} written {queue.Partitions.Sum(partition => partition.Ready),7} ready");
        if (queue.Unanswered.Count == 0 && queue.Partitions.All(partition => partition.LowWatermark == partition.HighWatermark))
        {
            return;
        }
    }
}
