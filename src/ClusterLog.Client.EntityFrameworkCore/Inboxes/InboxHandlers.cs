using ClusterLog.Client.Hosting;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;

namespace ClusterLog.Client.EntityFrameworkCore.Inboxes;

internal sealed class InboxWorkHandler<TContext, THandler>(Inbox<TContext, THandler> inbox) : IWorkHandler
    where TContext : DbContext
    where THandler : class, IWorkHandler
{
    public Task HandleAsync(LeasedRecord work, CancellationToken cancellationToken) =>
        inbox.HandleOnceAsync(
            work.Record, (handler, _) => handler.HandleAsync(work, cancellationToken), cancellationToken);
}

internal sealed class InboxRecordHandler<TContext, THandler>(Inbox<TContext, THandler> inbox) : IRecordHandler
    where TContext : DbContext
    where THandler : class, IRecordHandler
{
    public Task HandleAsync(ConsumedRecord record, CancellationToken cancellationToken) =>
        inbox.HandleOnceAsync(
            record, (handler, _) => handler.HandleAsync(record, cancellationToken), cancellationToken);
}

internal sealed class InboxHandler<TContext, TMessage, THandler>(Inbox<TContext, THandler> inbox) : IHandler<TMessage>
    where TContext : DbContext
    where THandler : class, IHandler<TMessage>
{
    public Task HandleAsync(TMessage message, MessageContext context) => inbox.HandleOnceAsync(
        context.Record, (handler, scope) => HandleAsync(handler, message, context, scope), context.CancellationToken);

    private static async Task HandleAsync(
        THandler handler, TMessage message, MessageContext outer, IServiceProvider scope)
    {
        var context = new MessageContext
        {
            Message = message,
            Record = outer.Record,
            Lease = outer.Lease,
            Services = scope,
            CancellationToken = outer.CancellationToken,
            Sends = outer.Sends,

            // The inbox skips a repeated message, so what it sends must be in the database's transaction.
            Redirect = record => scope.GetRequiredService<TContext>().Outbox().Add(record),
        };
        try
        {
            await handler.HandleAsync(message, context).ConfigureAwait(false);
        }
        finally
        {
            context.Close();
        }
    }
}
