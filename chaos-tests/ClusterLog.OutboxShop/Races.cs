using ClusterLog.Client;
using ClusterLog.Client.EntityFrameworkCore;
using ClusterLog.Client.Hosting;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace ClusterLog.OutboxShop;

/// <summary>The races that SQLite cannot show, because it runs one write transaction at a time.</summary>
internal sealed class Races(IHost host)
{
    public const string Queue = "races";
    public const int Deliveries = 4;

    private static int _handlerCalls;

    public async Task RunAsync()
    {
        await CheckRowLockOrderAsync();
        await CheckConcurrentDuplicatesAsync();
        await using var context = NewContext();
        await context.Database.ExecuteSqlAsync($"TRUNCATE orders, \"ClusterLogOutbox\", \"ClusterLogInbox\"");
    }

    private static async Task WaitForLockWaitsAsync(ShopContext context, int count)
    {
        using var timeout = new CancellationTokenSource(TimeSpan.FromMinutes(1));
        var waits = context.Database.SqlQuery<int>($"SELECT pid AS \"Value\" FROM pg_locks WHERE NOT granted");
        while (await waits.CountAsync(timeout.Token) < count)
        {
            await Task.Delay(10, timeout.Token);
        }
    }

    private static void Check(bool condition, string failure)
    {
        if (!condition)
        {
            throw new InvalidOperationException(failure);
        }
    }

    private ShopContext NewContext() => new(host.Services.GetRequiredService<DbContextOptions<ShopContext>>());

    /// <summary>The second transaction saves first, but waits for the first one's lock and commits after it.</summary>
    private async Task CheckRowLockOrderAsync()
    {
        await using ShopContext first = NewContext(), second = NewContext();
        first.Add(new Order(1, 0));
        await first.SaveChangesAsync();
        await using var transaction = await first.Database.BeginTransactionAsync();
        await first.Database.ExecuteSqlAsync($"UPDATE orders SET \"Customer\" = 1");
        second.Update(new Order(1, 2));
        second.Outbox().Add(new ProducerRecord(Queue) { MessageId = "second" });
        var saving = second.SaveChangesAsync();
        await WaitForLockWaitsAsync(first, 1);
        first.Outbox().Add(new ProducerRecord(Queue) { MessageId = "first" });
        await first.SaveChangesAsync();
        await transaction.CommitAsync();
        await saving;

        var order = await first.Database
            .SqlQuery<string>($"SELECT \"MessageId\" FROM \"ClusterLogOutbox\" ORDER BY \"Id\"").ToListAsync();
        Check(order is ["first", "second"], $"The outbox's order is {string.Join(", ", order)}.");
    }

    /// <summary>
    /// The first handler swallows an error that dooms its transaction, so its delivery must fail. The second waits
    /// until all the other deliveries are blocked on its inbox row.
    /// </summary>
    private async Task CheckConcurrentDuplicatesAsync()
    {
        var client = host.Services.GetRequiredService<ClusterLogClient>();
        var producer = host.Services.GetRequiredService<Producer>();
        var config = new Dictionary<string, string> { ["deduplication.window"] = "0", ["cleanup"] = "acked" };
        await client.Admin.CreateTopicAsync(Queue, new CreateTopicOptions { Partitions = 1, Config = config });
        await client.Admin.CreateSubscriptionAsync(Queue, Queue);
        for (var i = 0; i < Deliveries; i++)
        {
            await producer.ProduceAsync(new ProducerRecord(Queue) { MessageId = "same" });
        }

        await host.StartAsync();
        await using var context = NewContext();
        using var timeout = new CancellationTokenSource(TimeSpan.FromMinutes(1));
        while (!await context.Set<Order>().AnyAsync(order => order.Id == 2))
        {
            await Task.Delay(10, timeout.Token);
        }

        await host.StopAsync();
        Check(_handlerCalls == 2, $"The handler ran {_handlerCalls} times for one message id, instead of twice.");
    }

    internal sealed class Handler(ShopContext context) : IWorkHandler
    {
        public async Task HandleAsync(LeasedRecord work, CancellationToken cancellationToken)
        {
            if (Interlocked.Increment(ref _handlerCalls) == 1)
            {
                var failing = context.Database.ExecuteSqlAsync($"SELECT 1/0", cancellationToken);
                await ((Task)failing).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
                return;
            }

            context.Add(new Order(2, 0));
            await WaitForLockWaitsAsync(context, Deliveries - 1);
        }
    }
}
