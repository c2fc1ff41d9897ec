using Microsoft.Extensions.DependencyInjection;

namespace ClusterLog.Client.Hosting;

/// <summary>Processes a subscription while the host runs.</summary>
internal sealed class WorkerService<THandler>(
    IServiceProvider services, string? key, string subscription, WorkerOptions options)
    : HandlerService(services, key, typeof(THandler), $"worker '{subscription}'")
    where THandler : IWorkHandler
{
    protected override Task ProcessAsync(CancellationToken stoppingToken) => Client.WorkAsync(subscription, HandleAsync, options, stoppingToken);

    protected override void Validate() => options.Validate();

    private async Task HandleAsync(LeasedRecord work, CancellationToken cancellationToken)
    {
        var scope = CreateScope();
        await using var disposal = scope.ConfigureAwait(false);
        await scope.ServiceProvider.GetRequiredService<THandler>().HandleAsync(work, cancellationToken).ConfigureAwait(false);
    }
}
