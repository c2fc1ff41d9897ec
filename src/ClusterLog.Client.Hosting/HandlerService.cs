using ClusterLog.Client.Abstractions;
using ClusterLog.Client.Hosting.Sending;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace ClusterLog.Client.Hosting;

/// <summary>The startup checks and shutdown sequence that hosted consumers and workers share.</summary>
internal abstract class HandlerService(IServiceProvider services, string? key, string name)
    : BackgroundService, IHostedLifecycleService
{
    private Task? _stopping;

    public string Name => name;

    public string? Key => key;

    /// <summary>The scoped services that handle records.</summary>
    public IReadOnlyList<Type> Classes { private get; init; } = [];

    /// <summary>Disposed when no handler runs any more.</summary>
    public HandlerSends? Sends { private get; init; }

    public Exception? Failure => ExecuteTask?.Exception?.InnerException;

    /// <summary>For what <see cref="Client"/> lacks.</summary>
    protected ClusterLogClient FullClient => ClusterLogServices.Resolve<ClusterLogClient>(services, key);

    protected IClusterLogClient Client => ClusterLogServices.Resolve<IClusterLogClient>(services, key);

    public async Task StartingAsync(CancellationToken cancellationToken)
    {
        try
        {
            Validate();
        }
        catch (ArgumentException error)
        {
            throw new InvalidOperationException($"Invalid options for {Name}: {error.Message}", error);
        }

        // A handler with a missing dependency would otherwise fail, and dead-letter, every record.
        var scope = services.CreateAsyncScope();
        await using var disposal = scope.ConfigureAwait(false);
        foreach (var type in Classes)
        {
            scope.ServiceProvider.GetRequiredService(type);
        }
    }

    public Task StartedAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    /// <summary>The host stops services one by one. Beginning here lets all of them drain at once, within one shutdown timeout.</summary>
    public Task StoppingAsync(CancellationToken cancellationToken)
    {
        _stopping ??= base.StopAsync(cancellationToken);
        return Task.CompletedTask;
    }

    public override Task StopAsync(CancellationToken cancellationToken) => _stopping ?? base.StopAsync(cancellationToken);

    /// <summary>The host only logs a failed background service. Rethrowing gives the process a nonzero exit code.</summary>
    public Task StoppedAsync(CancellationToken cancellationToken) => Failure is { } error ? Task.FromException(error) : Task.CompletedTask;

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        if (TelemetryBaggage.IsAvailable)
        {
            TelemetryBaggage.Detach();
        }

        try
        {
            await RunAsync(stoppingToken).ConfigureAwait(false);
        }
        finally
        {
            if (Sends is not null)
            {
                await Sends.DisposeAsync().ConfigureAwait(false);
            }
        }
    }

    protected abstract Task ProcessAsync(CancellationToken stoppingToken);

    /// <exception cref="ArgumentException">An option is invalid.</exception>
    protected abstract void Validate();

    private async Task RunAsync(CancellationToken stoppingToken)
    {
        while (!stoppingToken.IsCancellationRequested)
        {
            try
            {
                await ProcessAsync(stoppingToken).ConfigureAwait(false);
                return;
            }
            catch (ClusterLogException error) when (error.IsTransient && error is not HandlerFailedException)
            {
                // Running consumers and workers survive outages by themselves, but their first request times out.
                var client = ClusterLogServices.OptionsOf<ClusterLogClientOptions>(services, key);
                HostingLog.Retrying(services.GetRequiredService<ILogger<HandlerService>>(), Name, error.Message);
                await Task.Delay(client.RetryBackoffMax, client.TimeProvider, stoppingToken).ConfigureAwait(false);
            }
        }
    }
}
