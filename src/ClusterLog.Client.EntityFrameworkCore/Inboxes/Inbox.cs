using System.Security.Cryptography;
using System.Text;
using ClusterLog.Client.EntityFrameworkCore.Model;
using ClusterLog.Client.Redrives;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace ClusterLog.Client.EntityFrameworkCore.Inboxes;

/// <summary>
/// Runs a handler in one transaction with the row that marks its record as handled. One per delivery.
/// </summary>
internal sealed class Inbox<TContext, THandler>
    where TContext : DbContext
    where THandler : class
{
    private readonly IServiceProvider _services;
    private readonly string _consumer;
    private readonly ClusterLogClient _client;
    private readonly TContext _context;
    private readonly THandler _handler;

    /// <summary>Resolves its dependencies now, so that the host's start-up check finds a missing one.</summary>
    public Inbox(IServiceProvider services, ClusterLogClient client, string consumer)
    {
        (_services, _consumer) = (services, consumer);
        _client = client;
        _context = services.GetRequiredService<TContext>();
        _handler = services.GetRequiredService<THandler>();
        ClusterLogModel.Require<InboxRow>(_context, nameof(ClusterLogModel.AddClusterLogInbox));
    }

    public delegate Task Handle(THandler handler, IServiceProvider scope);

    public Task HandleOnceAsync(ConsumedRecord record, Handle handle, CancellationToken cancellationToken)
    {
        var attempts = 0;
        return _context.Database.CreateExecutionStrategy().ExecuteAsync(
            token => attempts++ == 0 ? AttemptAsync(record, handle, token) : RetryAsync(record, handle, token),
            cancellationToken);
    }

    /// <summary>
    /// A new scope, because the context still tracks the entities of the attempt that was rolled back.
    /// </summary>
    private async Task RetryAsync(
        ConsumedRecord record, Handle handle, CancellationToken cancellationToken)
    {
        var scope = _services.CreateAsyncScope();
        await using var disposal = scope.ConfigureAwait(false);
        await scope.ServiceProvider.GetRequiredService<Inbox<TContext, THandler>>()
            .AttemptAsync(record, handle, cancellationToken).ConfigureAwait(false);
    }

    private async Task AttemptAsync(
        ConsumedRecord record, Handle handle, CancellationToken cancellationToken)
    {
        var messageId = await _services.GetRequiredService<RecordIdentities>()
            .GetAsync(_client.Access, record, cancellationToken).ConfigureAwait(false);
        var hash = SHA256.HashData(Encoding.UTF8.GetBytes($"{_consumer}\n{record.Topic}\n{messageId}"));
        var row = new InboxRow
        {
            Id = new Guid(hash.AsSpan(0, 16)),
            Consumer = _consumer,
            MessageId = StoredText.Of(messageId, ClusterLogModel.TextLengthMax),
            HandledAt = (_services.GetService<TimeProvider>() ?? TimeProvider.System).GetUtcNow().UtcDateTime,
        };

        var transaction = await _context.Database.BeginTransactionAsync(cancellationToken).ConfigureAwait(false);
        await using var disposal = transaction.ConfigureAwait(false);
        if (!await TryInsertAsync(row, cancellationToken).ConfigureAwait(false))
        {
            var logger = _services.GetRequiredService<ILoggerFactory>().CreateLogger(OutboxLog.Category);
            OutboxLog.DuplicateSkipped(logger, row.MessageId, _consumer);
            return;
        }

        await handle(_handler, _services).ConfigureAwait(false);
        await SaveAsync(cancellationToken).ConfigureAwait(false);

        // If the handler has swallowed a database error, the transaction may be doomed or rolled back, and PostgreSQL
        // would still accept its COMMIT. This query then fails, or misses the row.
        if (!await ExistsAsync(row.Id, cancellationToken).ConfigureAwait(false))
        {
            throw new InvalidOperationException("The database rolled back the handler's transaction.");
        }

        await transaction.CommitAsync(cancellationToken).ConfigureAwait(false);
    }

    private Task<bool> ExistsAsync(Guid id, CancellationToken cancellationToken) =>
        _context.Set<InboxRow>().AnyAsync(row => row.Id == id, cancellationToken);

    /// <summary>
    /// Inserts the row before the handler runs. A concurrent duplicate waits here for this transaction.
    /// </summary>
    private async Task<bool> TryInsertAsync(InboxRow row, CancellationToken cancellationToken)
    {
        // Looking first spares the usual duplicate a failed statement, which EF Core and the database log as an error.
        if (await ExistsAsync(row.Id, cancellationToken).ConfigureAwait(false))
        {
            return false;
        }

        try
        {
            _context.Add(row);
            await SaveAsync(cancellationToken).ConfigureAwait(false);
            return true;
        }
        catch (DbUpdateException)
        {
            // Providers report a unique violation in their own ways, so look for the row instead.
            await _context.Database.RollbackTransactionAsync(cancellationToken).ConfigureAwait(false);
            if (await ExistsAsync(row.Id, cancellationToken).ConfigureAwait(false))
            {
                return false;
            }

            throw;
        }
    }

    /// <summary>Saves without a savepoint: a failure here rolls the whole transaction back anyway.</summary>
    private async Task SaveAsync(CancellationToken cancellationToken)
    {
        var usesSavepoints = _context.Database.AutoSavepointsEnabled;
        _context.Database.AutoSavepointsEnabled = false;
        try
        {
            await _context.SaveChangesAsync(cancellationToken).ConfigureAwait(false);
        }
        finally
        {
            _context.Database.AutoSavepointsEnabled = usesSavepoints;
        }
    }
}
