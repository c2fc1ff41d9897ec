using ClusterLog.Client.Hosting;

namespace Orders;

/// <summary>Charges and refunds orders. If the bank fails, the exception causes a retry.</summary>
internal sealed class Payment(Bank bank, Ledger ledger) : IHandler<Order>, IHandler<Cancellation>
{
    public async Task HandleAsync(Order message, MessageContext context)
    {
        await bank.ChargeAsync(message, context.CancellationToken);
        await ledger.NoteAsync("payment", message.Number);
    }

    public Task HandleAsync(Cancellation message, MessageContext context)
    {
        bank.Refund(message.Number);
        return ledger.NoteAsync("refunds", message.Number);
    }
}
