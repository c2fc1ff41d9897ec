namespace ClusterLog.Client.Hosting;

/// <summary>Processes a subscription while the host runs.</summary>
internal sealed class WorkerService(
    IServiceProvider services,
    string? key,
    string subscription,
    WorkerOptions options,
    Func<LeasedRecord, CancellationToken, Task> handle)
    : HandlerService(services, key, $"worker '{subscription}'")
{
    protected override Task ProcessAsync(CancellationToken stoppingToken) =>
        Client.WorkAsync(subscription, handle, options, stoppingToken);

    protected override void Validate() => options.Validate();
}
