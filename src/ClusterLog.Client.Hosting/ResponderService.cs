using ClusterLog.Client.Requests;

namespace ClusterLog.Client.Hosting;

/// <summary>Answers the requests in a queue while the host runs.</summary>
internal sealed class ResponderService(
    IServiceProvider services,
    string? key,
    string queue,
    WorkerOptions options,
    Func<LeasedRecord, CancellationToken, Task<Reply>> handle)
    : HandlerService(services, key, $"responder '{queue}'")
{
    protected override Task ProcessAsync(CancellationToken stoppingToken) =>
        FullClient.RespondOrNullAsync(queue, handle, options, stoppingToken);

    protected override void Validate() => options.Validate();
}
