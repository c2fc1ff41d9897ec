// Moves money between accounts. A worker turns each transfer from a queue into a debit and a credit in a ledger topic.
// It sometimes fails between the two, yet no money is lost or created: the debit, the credit and the ack are one transaction.
//
//   dotnet run --project samples/Transfers            with a broker in this process
//
// Exits with 0 if each transfer was booked exactly once.
using System.Text;
using System.Text.Json;
using ClusterLog.Client;
using ClusterLog.Client.Testing;
using Transfers;

const int Count = 1_000;
string[] accounts = ["alice", "bob", "carol", "dave"];

await using var cluster = await TestCluster.StartAsync(new() { Topics = ["transfers", "ledger"], PartitionsDefault = 3 });
await using var client = cluster.CreateClient();
await client.Admin.CreateSubscriptionAsync("booking", "transfers");
await using var bank = client.CreateTransactionalProducer("bank-1");

// All transfers are submitted, or none.
await using (var submission = await bank.BeginTransactionAsync())
{
    for (var id = 1; id <= Count; id++)
    {
        var transfer = new Transfer(id, accounts[id % 4], accounts[(id + 1 + (id % 3)) % 4], Cents: id);
        await submission.EnqueueAsync(new("transfers", JsonSerializer.SerializeToUtf8Bytes(transfer)));
    }

    await submission.CommitAsync();
}

using var stop = new CancellationTokenSource();
var failed = new HashSet<int>();
var booking = bank.WorkAsync("booking", BookAsync, cancellationToken: stop.Token);
using var ticks = new PeriodicTimer(TimeSpan.FromMilliseconds(100));
while (!booking.IsCompleted && !await IsQueueEmptyAsync())
{
    await ticks.WaitForNextTickAsync();
}

await stop.CancelAsync();
await booking;

var (entries, balances) = (0, accounts.ToDictionary(account => account, _ => 0L));
await foreach (var entry in client.ConsumeAsync(new() { Topic = "ledger", UntilEnd = true }))
{
    entries++;
    balances[Encoding.UTF8.GetString(entry.Key!.Value.Span)] += JsonSerializer.Deserialize<long>(entry.Value!.Value.Span);
}

Array.ForEach(accounts, account => Console.WriteLine($"{account,-6}{balances[account],8}"));
Console.WriteLine($"{entries} ledger entries for {Count} transfers, after {failed.Count} failures. The balances add up to {balances.Values.Sum()}.");
return entries == 2 * Count && balances.Values.Sum() == 0 ? 0 : 1;

async Task BookAsync(LeasedRecord lease, Transaction transaction, CancellationToken token)
{
    var transfer = JsonSerializer.Deserialize<Transfer>(lease.Record.Value!.Value.Span)!;
    await transaction.EnqueueAsync(Entry(transfer.From, -transfer.Cents), token);
    if (transfer.Id % 300 == 0 && failed.Add(transfer.Id))
    {
        throw new IOException("Simulated failure after the debit.");
    }

    await transaction.EnqueueAsync(Entry(transfer.To, transfer.Cents), token);
}

static ProducerRecord Entry(string account, long cents) => new("ledger", JsonSerializer.SerializeToUtf8Bytes(cents)) { Key = Encoding.UTF8.GetBytes(account) };

async Task<bool> IsQueueEmptyAsync() => await client.Admin.DescribeSubscriptionAsync("booking") is { Unanswered.Count: 0 } queue
    && queue.Partitions.All(partition => partition.LowWatermark == partition.HighWatermark);
