namespace ClusterLog.Client.Hosting;

/// <summary>Keeps one member in a consumer group while the host runs.</summary>
internal sealed class ConsumerService(
    IServiceProvider services,
    string? key,
    Type? handlerType,
    GroupConsumerOptions options,
    HandlerOptions handling,
    Func<IServiceProvider, ConsumedRecord, CancellationToken, Task> handle)
    : HandlerService(services, key, handlerType, $"consumer '{options.Group}'")
{
    protected override async Task ProcessAsync(CancellationToken stoppingToken)
    {
        var consumer = Client.JoinGroup(options);
        await using var leaving = consumer.ConfigureAwait(false);
        await consumer.ConsumeAsync(HandleAsync, handling, stoppingToken).ConfigureAwait(false);
    }

    protected override void Validate()
    {
        options.Validate();
        handling.Validate();
        if (options.CommitMode == CommitMode.Manual)
        {
            throw new ArgumentException("A hosted handler cannot commit offsets. For CommitMode.Manual, call JoinGroup on the client.");
        }
    }

    private async Task HandleAsync(ConsumedRecord record, CancellationToken cancellationToken)
    {
        var scope = CreateScope();
        await using var disposal = scope.ConfigureAwait(false);
        await handle(scope.ServiceProvider, record, cancellationToken).ConfigureAwait(false);
    }
}
