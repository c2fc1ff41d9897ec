namespace ClusterLog.Client.Hosting;

/// <summary>Answers the requests in a queue while the host runs.</summary>
internal sealed class ResponderService(
    IServiceProvider services,
    string? key,
    Type? handlerType,
    string queue,
    WorkerOptions options,
    Func<IServiceProvider, LeasedRecord, CancellationToken, Task<ReadOnlyMemory<byte>?>> handle)
    : HandlerService(services, key, handlerType, $"responder '{queue}'")
{
    protected override Task ProcessAsync(CancellationToken stoppingToken) =>
        FullClient.RespondOrNullAsync(queue, HandleAsync, options, stoppingToken);

    protected override void Validate() => options.Validate();

    private async Task<ReadOnlyMemory<byte>?> HandleAsync(LeasedRecord request, CancellationToken cancellationToken)
    {
        var scope = CreateScope();
        await using var disposal = scope.ConfigureAwait(false);
        return await handle(scope.ServiceProvider, request, cancellationToken).ConfigureAwait(false);
    }
}
