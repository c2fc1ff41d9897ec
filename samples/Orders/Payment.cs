using ClusterLog.Client.Hosting;

namespace Orders;

/// <summary>Charges each order. If the bank fails, the exception causes a retry.</summary>
internal sealed class Payment(Bank bank, Ledger ledger) : IHandler<Order>
{
    public async Task HandleAsync(Order message, MessageContext context)
    {
        await bank.ChargeAsync(message, context.CancellationToken);
        await ledger.NoteAsync("payment", message);
    }
}
