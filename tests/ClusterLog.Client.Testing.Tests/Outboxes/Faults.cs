using System.Data.Common;
using Microsoft.EntityFrameworkCore.Diagnostics;
using Microsoft.EntityFrameworkCore.Storage;

namespace ClusterLog.Client.Testing.Tests.Outboxes;

/// <summary>Lets a test watch, stall or fail one application instance's statements and commits.</summary>
internal sealed class Faults : DbCommandInterceptor, IDbTransactionInterceptor
{
    /// <summary>Called with the text of each query and of each statement of SaveChanges.</summary>
    public Action<string>? BeforeReader { get; set; }

    /// <summary>Called with the text of each bulk update or delete.</summary>
    public Action<string>? BeforeBulk { get; set; }

    public Func<string, Task>? AfterBulk { get; set; }

    public Action? BeforeCommit { get; set; }

    public Action? AfterCommit { get; set; }

    /// <summary>An action that throws a retryable error the first time it runs.</summary>
    public static Action FailOnce()
    {
        var calls = 0;
        return () =>
        {
            if (Interlocked.Increment(ref calls) == 1)
            {
                throw new TimeoutException("Injected.");
            }
        };
    }

    public override ValueTask<InterceptionResult<DbDataReader>> ReaderExecutingAsync(
        DbCommand command,
        CommandEventData eventData,
        InterceptionResult<DbDataReader> result,
        CancellationToken cancellationToken = default)
    {
        BeforeReader?.Invoke(command.CommandText);
        return new(result);
    }

    public override ValueTask<InterceptionResult<int>> NonQueryExecutingAsync(
        DbCommand command,
        CommandEventData eventData,
        InterceptionResult<int> result,
        CancellationToken cancellationToken = default)
    {
        BeforeBulk?.Invoke(command.CommandText);
        return new(result);
    }

    public override async ValueTask<int> NonQueryExecutedAsync(
        DbCommand command,
        CommandExecutedEventData eventData,
        int result,
        CancellationToken cancellationToken = default)
    {
        await (AfterBulk?.Invoke(command.CommandText) ?? Task.CompletedTask).WaitAsync(cancellationToken);
        return result;
    }

    public ValueTask<InterceptionResult> TransactionCommittingAsync(
        DbTransaction transaction,
        TransactionEventData eventData,
        InterceptionResult result,
        CancellationToken cancellationToken = default)
    {
        BeforeCommit?.Invoke();
        return new(result);
    }

    public Task TransactionCommittedAsync(
        DbTransaction transaction, TransactionEndEventData eventData, CancellationToken cancellationToken = default)
    {
        AfterCommit?.Invoke();
        return Task.CompletedTask;
    }
}

/// <summary>What EnableRetryOnFailure installs for other providers.</summary>
internal sealed class RetryingStrategy(ExecutionStrategyDependencies dependencies)
    : ExecutionStrategy(dependencies, maxRetryCount: 3, TimeSpan.Zero)
{
    protected override bool ShouldRetryOn(Exception exception) => exception is TimeoutException;
}
