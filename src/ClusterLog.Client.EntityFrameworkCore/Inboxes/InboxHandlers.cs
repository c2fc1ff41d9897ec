using ClusterLog.Client.Hosting;
using Microsoft.EntityFrameworkCore;

namespace ClusterLog.Client.EntityFrameworkCore.Inboxes;

internal sealed class InboxWorkHandler<TContext, THandler>(Inbox<TContext, THandler> inbox) : IWorkHandler
    where TContext : DbContext
    where THandler : class, IWorkHandler
{
    public Task HandleAsync(LeasedRecord work, CancellationToken cancellationToken) =>
        inbox.HandleOnceAsync(work.Record, handler => handler.HandleAsync(work, cancellationToken), cancellationToken);
}

internal sealed class InboxRecordHandler<TContext, THandler>(Inbox<TContext, THandler> inbox) : IRecordHandler
    where TContext : DbContext
    where THandler : class, IRecordHandler
{
    public Task HandleAsync(ConsumedRecord record, CancellationToken cancellationToken) =>
        inbox.HandleOnceAsync(record, handler => handler.HandleAsync(record, cancellationToken), cancellationToken);
}
