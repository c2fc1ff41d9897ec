using ClusterLog.Client.Hosting;
using Microsoft.EntityFrameworkCore;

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
        context.Record,
        (handler, scope) => handler.HandleAsync(message, new()
        {
            Record = context.Record,
            Lease = context.Lease,
            Services = scope,
            CancellationToken = context.CancellationToken,
        }),
        context.CancellationToken);
}
