using ClusterLog.Client.Connections;
using ClusterLog.Client.EntityFrameworkCore.Model;
using ClusterLog.Client.EntityFrameworkCore.Saving;
using ClusterLog.Protocol;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace ClusterLog.Client.EntityFrameworkCore.Relaying;

/// <summary>
/// Sends committed outbox rows while it holds the lease. A round reads rows, fixes their partitions, renews the lease
/// and starts one send per partition. Rows are deleted only after the cluster has acknowledged them.
/// </summary>
internal sealed class OutboxRelay<TContext> : BackgroundService
    where TContext : DbContext
{
    private readonly string _name = typeof(TContext).Name;
    private readonly TimeSpan _roundWaitMax = TimeSpan.FromMilliseconds(100);
    private readonly TimeSpan _statusInterval = TimeSpan.FromSeconds(5);
    private readonly AsyncSignal _wake = new();
    private readonly IServiceProvider _services;
    private readonly Producer _producer;
    private readonly OutboxOptions _options;
    private readonly ILogger _logger;
    private readonly OutboxMetrics _metrics;
    private readonly RelayLease _lease;
    private readonly SendPool _pool;
    private readonly RetrySweep _retries;
    private bool _hadRoom;
    private long _countedAt;

    public OutboxRelay(IServiceProvider services, Producer producer, OutboxOptions options)
    {
        (_services, _producer, _options) = (services, producer, options);
        _logger = services.GetRequiredService<ILoggerFactory>().CreateLogger(OutboxLog.Category);
        _metrics = new OutboxMetrics(_name);
        _lease = new RelayLease(producer.Access, options.LeaseDuration);
        _pool = new SendPool(producer, _logger, _wake.Set);
        _retries = new RetrySweep(options, Time);
    }

    private TimeProvider Time => _producer.Access.Time;

    public override Task StartAsync(CancellationToken cancellationToken)
    {
        using var scope = _services.CreateScope();
        var context = scope.ServiceProvider.GetRequiredService<TContext>();
        ClusterLogModel.Require<OutboxRow>(context, nameof(ClusterLogModel.AddClusterLogOutbox));
        return base.StartAsync(cancellationToken);
    }

    public override void Dispose()
    {
        _metrics.Dispose();
        base.Dispose();
    }

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        QuietPolling.Begin();
        CommitSignal.Committed += OnCommitted;
        try
        {
            await ProcessAsync(stoppingToken).ConfigureAwait(false);
        }
        catch (Exception) when (stoppingToken.IsCancellationRequested)
        {
            // Providers report a cancelled command in their own ways.
        }
        finally
        {
            CommitSignal.Committed -= OnCommitted;
        }

        await _pool.WaitAsync(CancellationToken.None).ConfigureAwait(false);
        await ReleaseAsync().ConfigureAwait(false);
    }

    private void OnCommitted(Type context)
    {
        if (_lease.IsHeld && context.IsAssignableTo(typeof(TContext)))
        {
            _wake.Set();
        }
    }

    private async Task ProcessAsync(CancellationToken cancellationToken)
    {
        var idle = _options.PollInterval < _options.LeaseDuration / 3
            ? _options.PollInterval
            : _options.LeaseDuration / 3;
        for (var failures = 0; ;)
        {
            try
            {
                var hasRead = await StepAsync(cancellationToken).ConfigureAwait(false);
                failures = 0;
                if (!hasRead)
                {
                    await _wake.WaitAsync(idle, Time, cancellationToken).ConfigureAwait(false);
                }
            }
            catch (Exception error) when (!cancellationToken.IsCancellationRequested)
            {
                _lease.Forget();
                _metrics.SetStatus(null);
                if (int.IsPow2(++failures))
                {
                    OutboxLog.RelayFailed(_logger, error, _name);
                }

                await _producer.Access.Backoff.DelayAsync(failures, default, cancellationToken).ConfigureAwait(false);
            }
        }
    }

    /// <returns>Whether there were rows to send.</returns>
    private async Task<bool> StepAsync(CancellationToken cancellationToken)
    {
        var scope = _services.CreateAsyncScope();
        await using var disposal = scope.ConfigureAwait(false);
        var context = scope.ServiceProvider.GetRequiredService<TContext>();
        var table = new OutboxTable(context);
        var ended = await _pool.TakeEndedAsync().ConfigureAwait(false);
        await StoreAsync(table, ended, cancellationToken).ConfigureAwait(false);

        var wasHeld = _lease.IsHeld;
        var hasRead = false;
        if (await _lease.KeepAsync(context, cancellationToken).ConfigureAwait(false))
        {
            if (!wasHeld)
            {
                wasHeld = true;
                OutboxLog.LeaseAcquired(_logger, _name);
            }

            await CountAsync(context, cancellationToken).ConfigureAwait(false);
            hasRead = await SendRoundAsync(context, table, cancellationToken).ConfigureAwait(false);
        }

        if (wasHeld && !_lease.IsHeld)
        {
            _metrics.SetStatus(null);
            OutboxLog.LeaseLost(_logger, _name);
        }

        return hasRead;
    }

    private async Task CountAsync(TContext context, CancellationToken cancellationToken)
    {
        if (_metrics.IsObserved && (_countedAt == 0 || Time.GetElapsedTime(_countedAt) >= _statusInterval))
        {
            _countedAt = Time.GetTimestamp();
            _metrics.SetStatus(await context.Outbox().GetStatusAsync(cancellationToken).ConfigureAwait(false));
        }
    }

    private async Task<bool> SendRoundAsync(TContext context, OutboxTable table, CancellationToken cancellationToken)
    {
        await _retries.StepAsync(table, _hadRoom, cancellationToken).ConfigureAwait(false);
        var rows = await table.ReadAsync(_pool.Busy, _options.BatchSize, cancellationToken).ConfigureAwait(false);
        _hadRoom = rows.Count < _options.BatchSize;
        var round = new RelayRound(table, _producer, _pool);
        var partitions = await round.RouteAsync(rows, cancellationToken).ConfigureAwait(false);
        try
        {
            if (partitions.Count > 0
                && await _lease.NextFenceAsync(context, cancellationToken).ConfigureAwait(false) is { } fence)
            {
                // Waiting makes the next round a full one. A slow partition stays busy, and that round leaves it out.
                var sends = partitions.Select(one => _pool.StartSend(one.Key, [.. one], fence, cancellationToken));
                await Task.WhenAll(sends).WaitAsync(_roundWaitMax, Time, cancellationToken)
                    .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }
        }
        catch (ClusterLogException error) when (error.Code == ErrorCode.AccessDenied)
        {
            // A user who may write to no topic gets no producer id.
            round.Unroutable.Refuse(partitions.SelectMany(static one => one), error.Code, error.Message);
        }

        await StoreAsync(table, [round.Unroutable], cancellationToken).ConfigureAwait(false);
        return rows.Count > 0 || _retries.HasMore;
    }

    private async Task StoreAsync(OutboxTable table, SendResult[] results, CancellationToken cancellationToken)
    {
        foreach (var fence in results.Select(static result => result.Fenced).OfType<Fence>())
        {
            _lease.OnFenced(fence);
        }

        foreach (var stored in results.SelectMany(static result => result.Stored).Chunk(_options.BatchSize))
        {
            await table.DeleteAsync(stored, cancellationToken).ConfigureAwait(false);
            _metrics.AddSent(stored.Length);
        }

        var refusals = results.SelectMany(static result => result.Refused)
            .GroupBy(static one => (one.Row.Topic, one.Error), static one => one.Row);
        foreach (var refusal in refusals)
        {
            var (topic, error) = refusal.Key;
            await table.BlockAsync(refusal, error, cancellationToken).ConfigureAwait(false);
            OutboxLog.Refused(_logger, refusal.Count(), topic, refusal.First().Id, error);
        }
    }

    private async Task ReleaseAsync()
    {
        try
        {
            using var timeout = new CancellationTokenSource(TimeSpan.FromSeconds(5), Time);
            var scope = _services.CreateAsyncScope();
            await using var disposal = scope.ConfigureAwait(false);
            var context = scope.ServiceProvider.GetRequiredService<TContext>();
            await _lease.ReleaseAsync(context, timeout.Token).ConfigureAwait(false);
        }
        catch (ObjectDisposedException)
        {
            // The host was disposed without being stopped. The lease expires.
        }
        catch (Exception error)
        {
            OutboxLog.ReleaseFailed(_logger, error, _name);
        }
    }
}
