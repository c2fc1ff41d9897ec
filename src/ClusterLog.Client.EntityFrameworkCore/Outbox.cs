using System.Diagnostics;
using ClusterLog.Client.EntityFrameworkCore.Model;
using ClusterLog.Client.EntityFrameworkCore.Saving;
using ClusterLog.Client.Hosting.Sending;
using ClusterLog.Client.Serializing;
using ClusterLog.Client.Telemetry;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.EntityFrameworkCore.Storage;
using Microsoft.Extensions.DependencyInjection;

namespace ClusterLog.Client.EntityFrameworkCore;

/// <summary>
/// The outbox of one <see cref="DbContext"/>, from <see cref="ClusterLogDbContext.Outbox"/>. Like its context, it is
/// not thread safe.
/// </summary>
public sealed class Outbox
{
    private readonly DbContext _context;
    private readonly IServiceProvider? _services;
    private readonly TimeProvider _time;

    internal Outbox(DbContext context)
    {
        ClusterLogModel.Require<OutboxRow>(context, nameof(ClusterLogModel.AddClusterLogOutbox));
        var options = context.GetService<IDbContextOptions>().FindExtension<CoreOptionsExtension>();
        _context = context;
        _services = options?.ApplicationServiceProvider;
        _time = _services?.GetService<TimeProvider>() ?? TimeProvider.System;
    }

    private IQueryable<OutboxRow> Failed => _context.Set<OutboxRow>().Where(row => row.Error != null);

    /// <summary>
    /// Adds a record, which the next <c>SaveChanges</c> stores with the context's other changes. It is sent once that
    /// commits. The record is copied, with the current trace context. Its timestamp, delay and expiry count from now.
    /// </summary>
    /// <returns>The record's message id: its own, or a new one if it has none.</returns>
    /// <exception cref="ArgumentException">The record is invalid, for example because it repeats a header.</exception>
    /// <exception cref="ClusterLogException">The topic name is invalid, or the record exceeds 17 MiB.</exception>
    public string Add(ProducerRecord record)
    {
        if (_context.GetService<IDatabase>() is not OutboxDatabase)
        {
            throw new InvalidOperationException(
                $"Call AddOutbox<{_context.GetType().Name}>() at start-up, or UseClusterLogOutbox() on its options.");
        }

        using var send = ClientTracing.StartSend(record.Topic);
        record = record with { Headers = TraceHeaders.With(record.Headers, Activity.Current) };
        var entry = _context.Add(OutboxRecords.ToRow(record, _time.GetUtcNow()));
        if (entry.Entity.Id != 0)
        {
            entry.State = EntityState.Detached;
            throw new InvalidOperationException(
                "OutboxRow.Id must be an identity column. Ids that clients generate, as with HiLo, are not in order.");
        }

        return entry.Entity.MessageId;
    }

    /// <summary>
    /// Adds a record like <see cref="Add(ProducerRecord)"/>, using <see cref="Serializers.Default"/>.
    /// </summary>
    /// <returns>The record's message id.</returns>
    public string Add<TKey, TValue>(string topic, TKey? key, TValue? value) =>
        Add(new ProducerRecord(topic), key, value);

    /// <summary>Adds a record like <see cref="Add(ProducerRecord)"/>, with a serialized key and value.</summary>
    /// <param name="record">The topic, headers and other properties. Its key and value are replaced.</param>
    /// <param name="keys">Serializes the key. Default: <see cref="Serializers.Default"/>.</param>
    /// <param name="values">Serializes the value. Default: <see cref="Serializers.Default"/>.</param>
    /// <returns>The record's message id.</returns>
    public string Add<TKey, TValue>(
        ProducerRecord record,
        TKey? key,
        TValue? value,
        ISerializer<TKey>? keys = null,
        ISerializer<TValue>? values = null)
    {
        var buffer = RecordBuffer.Take();
        try
        {
            keys ??= Serializers.Default<TKey>();
            values ??= Serializers.Default<TValue>();
            return Add(buffer.Write(record, key, keys, value, values));
        }
        finally
        {
            buffer.Return();
        }
    }

    /// <inheritdoc cref="AddMessageAsync{T}(ProducerRecord, T)"/>
    /// <param name="key">Messages with the same key stay in order.</param>
    public Task<string> AddMessageAsync<T>(string topic, T message, string? key = null) =>
        AddMessageAsync(SendPipeline.RecordFor(topic, key), message);

    /// <summary>
    /// Adds a message like <see cref="Add(ProducerRecord)"/>, with the application's serializer and send middleware.
    /// </summary>
    /// <returns>The record's message id.</returns>
    /// <exception cref="InvalidOperationException">The context is not from a host with ClusterLog.</exception>
    public Task<string> AddMessageAsync<T>(ProducerRecord record, T message)
    {
        var services = _services
            ?? throw new InvalidOperationException("This needs a context from the host's services. Use Add instead.");
        var relay = services.GetServices<OutboxClient>().FirstOrDefault(one => one.Context.IsInstanceOfType(_context));
        return ClusterLogServices.Resolve<SendPipeline>(services, relay?.Key)
            .SendAsync(record, message, cause: null, (sent, _) => Task.FromResult(Add(sent)), CancellationToken.None);
    }

    /// <summary>Counts the committed records that are not sent yet.</summary>
    public async Task<OutboxStatus> GetStatusAsync(CancellationToken cancellationToken = default)
    {
        var totals = await _context.Set<OutboxRow>()
            .GroupBy(row => 1)
            .Select(rows => new
            {
                Pending = rows.LongCount(),
                Failed = rows.LongCount(row => row.Error != null),
                Oldest = rows.Min(row => row.CreatedAt),
            })
            .SingleOrDefaultAsync(cancellationToken).ConfigureAwait(false);
        if (totals is null)
        {
            return new OutboxStatus(0, 0, TimeSpan.Zero);
        }

        var age = _time.GetUtcNow().UtcDateTime - totals.Oldest;
        return new OutboxStatus(totals.Pending, totals.Failed, age > TimeSpan.Zero ? age : TimeSpan.Zero);
    }

    /// <summary>
    /// Lists the records that the cluster refused, oldest first. Each holds back the rest of its key.
    /// </summary>
    /// <param name="countMax">The maximum number of results.</param>
    public async Task<IReadOnlyList<FailedOutboxRecord>> ListFailedAsync(
        int countMax = 100, CancellationToken cancellationToken = default)
    {
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(countMax);
        return await Failed.OrderBy(row => row.Id).Take(countMax)
            .Select(row => new FailedOutboxRecord(row.Id, row.Topic, row.MessageId, row.Error!))
            .ToListAsync(cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Retries all failed records now, instead of after <see cref="OutboxOptions.RetryInterval"/>.</summary>
    /// <returns>The number of records that were waiting for a retry.</returns>
    public async Task<int> RetryFailedAsync(CancellationToken cancellationToken = default)
    {
        var count = await _context.Set<OutboxRow>().Where(row => row.IsBlocked)
            .ExecuteUpdateAsync(set => set.SetProperty(row => row.IsBlocked, false), cancellationToken)
            .ConfigureAwait(false);
        CommitSignal.RaiseOnCommit(_context);
        return count;
    }

    /// <summary>Deletes a failed record, so that the later records of its key are sent.</summary>
    /// <param name="id">Its <see cref="FailedOutboxRecord.Id"/>.</param>
    /// <returns>False if no failed record has that id.</returns>
    public async Task<bool> DropFailedAsync(long id, CancellationToken cancellationToken = default)
    {
        var count = await Failed.Where(row => row.Id == id).ExecuteDeleteAsync(cancellationToken).ConfigureAwait(false);
        CommitSignal.RaiseOnCommit(_context);
        return count > 0;
    }
}
