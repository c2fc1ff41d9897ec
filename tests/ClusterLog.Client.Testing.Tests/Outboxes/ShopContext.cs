using ClusterLog.Client.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore;

namespace ClusterLog.Client.Testing.Tests.Outboxes;

internal sealed class ShopContext(DbContextOptions<ShopContext> options) : DbContext(options)
{
    public DbSet<Order> Orders => Set<Order>();

    protected override void OnModelCreating(ModelBuilder modelBuilder) =>
        modelBuilder.AddClusterLogOutbox().AddClusterLogInbox();
}

internal sealed class Order
{
    public Guid Id { get; set; }

    public string Item { get; set; } = "";
}
