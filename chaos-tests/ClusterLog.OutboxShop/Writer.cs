using ClusterLog.Client.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;

namespace ClusterLog.OutboxShop;

/// <summary>Writes orders in two concurrent lanes with their own customers, so commits are not in id order.</summary>
internal sealed class Writer(IServiceProvider services)
{
    private const int Customers = 1000;
    private const int OrdersPerTransaction = 250;
    private const int CommitsPerRollback = 10;

    private static readonly string Details = new('x', 200);

    /// <summary>Commits the orders from <paramref name="first"/> to <paramref name="last"/>.</summary>
    public Task WriteAsync(int first, int last) => Task.WhenAll(Enumerable.Range(first, last - first + 1)
        .GroupBy(static id => id % 2)
        .Select(WriteLaneAsync));

    private async Task WriteLaneAsync(IEnumerable<int> ids)
    {
        foreach (var (index, chunk) in ids.Chunk(OrdersPerTransaction).Index())
        {
            if (index % CommitsPerRollback == 0)
            {
                await SaveAsync(chunk.Select(static id => new Order(-id, id % Customers)), commits: false);
            }

            await SaveAsync(chunk.Select(static id => new Order(id, id % Customers)), commits: true);
        }
    }

    private async Task SaveAsync(IEnumerable<Order> orders, bool commits)
    {
        await using var scope = services.CreateAsyncScope();
        var context = scope.ServiceProvider.GetRequiredService<ShopContext>();
        var outbox = context.Outbox();
        await using var transaction = await context.Database.BeginTransactionAsync();
        foreach (var order in orders)
        {
            context.Add(order);
            var topic = order.Customer % 4 < 2 ? Topics.Deduplicated : Topics.Plain;
            outbox.Add(topic, order.Customer, new OrderPlaced(order.Id, Details));
        }

        await context.SaveChangesAsync();
        await (commits ? transaction.CommitAsync() : transaction.RollbackAsync());
    }
}
