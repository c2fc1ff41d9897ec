using ClusterLog.Client.EntityFrameworkCore.Model;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace ClusterLog.Client.EntityFrameworkCore.Inboxes;

/// <summary>Deletes one consumer's expired inbox rows. Any number of instances may do so at once.</summary>
internal sealed class InboxCleaner<TContext>(IServiceProvider services, string consumer, InboxOptions options)
    : BackgroundService
    where TContext : DbContext
{
    // SQL Server locks the whole table from about 5,000 locks per statement.
    private const int RowsPerStatement = 1000;

    private readonly TimeProvider _time = services.GetService<TimeProvider>() ?? TimeProvider.System;

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        QuietPolling.Begin();
        var logger = services.GetRequiredService<ILoggerFactory>().CreateLogger(OutboxLog.Category);
        using var timer = new PeriodicTimer(options.CleanupInterval, _time);
        while (await timer.WaitForNextTickAsync(stoppingToken).ConfigureAwait(false))
        {
            try
            {
                await CleanAsync(stoppingToken).ConfigureAwait(false);
            }
            catch (Exception error) when (!stoppingToken.IsCancellationRequested)
            {
                OutboxLog.CleanupFailed(logger, error, consumer);
            }
        }
    }

    private async Task CleanAsync(CancellationToken cancellationToken)
    {
        var scope = services.CreateAsyncScope();
        await using var disposal = scope.ConfigureAwait(false);
        var rows = scope.ServiceProvider.GetRequiredService<TContext>().Set<InboxRow>();
        var (name, cutoff) = (consumer, _time.GetUtcNow().UtcDateTime - options.Retention);
        var expired = rows.Where(row => row.Consumer == name && row.HandledAt < cutoff);

        // MySQL allows no limit in a subquery of DELETE, so the ids are read first.
        var oldest = expired.OrderBy(row => row.HandledAt).Take(RowsPerStatement).Select(row => row.Id);
        while (await oldest.ToListAsync(cancellationToken).ConfigureAwait(false) is { Count: > 0 } ids)
        {
            await expired.Where(row => ids.Contains(row.Id)).ExecuteDeleteAsync(cancellationToken)
                .ConfigureAwait(false);
        }
    }
}
