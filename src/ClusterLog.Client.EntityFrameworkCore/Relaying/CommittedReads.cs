using System.Data;
using Microsoft.EntityFrameworkCore;

namespace ClusterLog.Client.EntityFrameworkCore.Relaying;

/// <summary>
/// Reads only committed rows. A pooled connection can keep its last user's isolation level, and a row that is sent
/// cannot be taken back when its transaction rolls back.
/// </summary>
internal static class CommittedReads
{
    public static Task<T> RunAsync<T>(DbContext context, Func<Task<T>> read, CancellationToken cancellationToken)
    {
        var isSqlite = context.Database.ProviderName == "Microsoft.EntityFrameworkCore.Sqlite";
        return context.Database.CreateExecutionStrategy().ExecuteAsync(
            token => isSqlite ? RunOnSqliteAsync(context, read, token) : RunInTransactionAsync(context, read, token),
            cancellationToken);
    }

    private static async Task<T> RunInTransactionAsync<T>(
        DbContext context, Func<Task<T>> read, CancellationToken cancellationToken)
    {
        var transaction = await context.Database.BeginTransactionAsync(IsolationLevel.ReadCommitted, cancellationToken)
            .ConfigureAwait(false);
        await using var disposal = transaction.ConfigureAwait(false);
        var result = await read().ConfigureAwait(false);
        await transaction.CommitAsync(cancellationToken).ConfigureAwait(false);
        return result;
    }

    /// <summary>There, a transaction would take the database's only write lock.</summary>
    private static async Task<T> RunOnSqliteAsync<T>(
        DbContext context, Func<Task<T>> read, CancellationToken cancellationToken)
    {
        var database = context.Database;
        await database.OpenConnectionAsync(cancellationToken).ConfigureAwait(false);
        try
        {
            await database.ExecuteSqlRawAsync("PRAGMA read_uncommitted = 0", cancellationToken).ConfigureAwait(false);
            return await read().ConfigureAwait(false);
        }
        finally
        {
            await database.CloseConnectionAsync().ConfigureAwait(false);
        }
    }
}
