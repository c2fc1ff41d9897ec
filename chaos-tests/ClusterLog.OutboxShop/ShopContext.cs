using ClusterLog.Client.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore;

namespace ClusterLog.OutboxShop;

internal sealed class ShopContext(DbContextOptions<ShopContext> options) : DbContext(options)
{
    protected override void OnModelCreating(ModelBuilder modelBuilder)
    {
        modelBuilder.AddClusterLogOutbox().AddClusterLogInbox();
        modelBuilder.Entity<Order>().ToTable("orders").Property(order => order.Id).ValueGeneratedNever();
        modelBuilder.Entity<Effect>().ToTable("effects");
    }
}

/// <summary>
/// A customer's orders are written in the order of their ids. Those that are rolled back have negative ids.
/// </summary>
internal sealed record Order(long Id, int Customer);

/// <summary>What the handler did. No constraint prevents a second one for the same order.</summary>
internal sealed record Effect(long Id, long OrderId);
