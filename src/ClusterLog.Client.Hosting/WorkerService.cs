namespace ClusterLog.Client.Hosting;

/// <summary>Processes a subscription while the host runs.</summary>
internal sealed class WorkerService(
    IServiceProvider services,
    string? key,
    Type? handlerType,
    string subscription,
    WorkerOptions options,
    Func<IServiceProvider, LeasedRecord, CancellationToken, Task> handle)
    : HandlerService(services, key, handlerType, $"worker '{subscription}'")
{
    protected override Task ProcessAsync(CancellationToken stoppingToken) =>
        Client.WorkAsync(subscription, HandleAsync, options, stoppingToken);

    protected override void Validate() => options.Validate();

    private async Task HandleAsync(LeasedRecord work, CancellationToken cancellationToken)
    {
        var scope = CreateScope();
        await using var disposal = scope.ConfigureAwait(false);
        await handle(scope.ServiceProvider, work, cancellationToken).ConfigureAwait(false);
    }
}
