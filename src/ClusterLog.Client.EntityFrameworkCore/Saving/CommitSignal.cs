using System.Data.Common;
using System.Runtime.CompilerServices;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Diagnostics;

namespace ClusterLog.Client.EntityFrameworkCore.Saving;

/// <summary>Tells this process's relays that outbox rows were committed. A needless signal only costs a poll.</summary>
internal sealed class CommitSignal : DbTransactionInterceptor
{
    private static readonly ConditionalWeakTable<DbContext, object?> Uncommitted = [];

    /// <summary>
    /// Raised with the context's type. Static, so that contexts created without the container count too.
    /// </summary>
    public static event Action<Type>? Committed;

    public static CommitSignal Interceptor { get; } = new();

    /// <summary>Raises the signal when the context's transaction ends, or now if it has none.</summary>
    public static void RaiseOnCommit(DbContext context)
    {
        var type = context.GetType();
        if (context.Database.CurrentTransaction is not null)
        {
            Uncommitted.AddOrUpdate(context, null);
        }
        else if (System.Transactions.Transaction.Current is { } ambient)
        {
            ambient.TransactionCompleted += (_, _) => Committed?.Invoke(type);
        }
        else
        {
            Committed?.Invoke(type);
        }
    }

    public override void TransactionCommitted(DbTransaction transaction, TransactionEndEventData eventData)
    {
        if (eventData.Context is { } context && Uncommitted.Remove(context))
        {
            Committed?.Invoke(context.GetType());
        }
    }

    public override Task TransactionCommittedAsync(
        DbTransaction transaction, TransactionEndEventData eventData, CancellationToken cancellationToken = default)
    {
        TransactionCommitted(transaction, eventData);
        return Task.CompletedTask;
    }
}
