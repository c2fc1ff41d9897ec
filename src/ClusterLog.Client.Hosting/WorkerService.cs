using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace ClusterLog.Client.Hosting;

/// <summary>Processes a subscription while the host runs.</summary>
internal sealed class WorkerService<THandler>(IServiceProvider services, string subscription, WorkerOptions options)
    : HandlerService(services, typeof(THandler), $"worker '{subscription}'")
    where THandler : IWorkHandler
{
    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        while (!stoppingToken.IsCancellationRequested)
        {
            try
            {
                await Client.WorkAsync(subscription, HandleAsync, options, stoppingToken).ConfigureAwait(false);
                return;
            }
            catch (ClusterLogException error) when (error.IsTransient)
            {
                // A running worker survives outages by itself, but its first lookup of the subscription times out.
                var client = Services.GetRequiredService<IOptions<ClusterLogClientOptions>>().Value;
                HostingLog.Retrying(Services.GetRequiredService<ILogger<HandlerService>>(), Name, error.Message);
                await Task.Delay(client.RetryBackoffMax, client.TimeProvider, stoppingToken).ConfigureAwait(false);
            }
        }
    }

    protected override void Validate() => options.Validate();

    private async Task HandleAsync(LeasedRecord work, CancellationToken cancellationToken)
    {
        var scope = CreateScope();
        await using var disposal = scope.ConfigureAwait(false);
        await scope.ServiceProvider.GetRequiredService<THandler>().HandleAsync(work, cancellationToken).ConfigureAwait(false);
    }
}
