using ClusterLog.Client;
using ClusterLog.Client.Hosting;

namespace ClusterLog.OutboxShop;

internal static class Topics
{
    public const string Deduplicated = "orders";

    /// <summary>Has no deduplication window, so only the inbox removes its duplicates.</summary>
    public const string Plain = "orders-plain";
}

internal sealed record OrderPlaced(long Id, string Details);

internal sealed class OrderHandler(ShopContext context) : IRecordHandler
{
    public Task HandleAsync(ConsumedRecord record, CancellationToken cancellationToken)
    {
        context.Add(new Effect(0, record.As<int, OrderPlaced>().Value!.Id));
        return Task.CompletedTask;
    }
}
