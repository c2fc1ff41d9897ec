namespace ClusterLog.Client.Hosting;

/// <summary>Keeps one member in a consumer group while the host runs.</summary>
internal sealed class ConsumerService(
    IServiceProvider services,
    string? key,
    GroupConsumerOptions options,
    HandlerOptions handling,
    Func<ConsumedRecord, CancellationToken, Task> handle)
    : HandlerService(services, key, $"consumer '{options.Group}'")
{
    protected override async Task ProcessAsync(CancellationToken stoppingToken)
    {
        var consumer = Client.JoinGroup(options);
        await using var leaving = consumer.ConfigureAwait(false);
        await consumer.ConsumeAsync(handle, handling, stoppingToken).ConfigureAwait(false);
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
}
