using ClusterLog.Amqp.Messages;
using ClusterLog.Amqp.Publishing;
using ClusterLog.Amqp.Topology;
using ClusterLog.Amqp.Wire;
using ClusterLog.Client;
using ClusterLog.Client.Queues;
using ClusterLog.Gateways.Jobs;
using ClusterLog.Gateways.Sessions;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Catalog;
using Microsoft.Extensions.Logging;

namespace ClusterLog.Amqp.Consuming;

/// <summary>Publishes a queue's dead letters to its dead-letter exchange, at least once, as the user who declared the queue.</summary>
internal sealed class DeadLetterForwarder(
    AmqpOptions options,
    ILocalBroker broker,
    TopologyCache cache,
    TimeProvider time,
    ILogger<DeadLetterForwarder> logger) : IBackgroundJob
{
    private const int BatchRecordsMax = 256;
    private const int RetryMs = 10_000;

    public string Kind => DeadLetterRoute.Kind;

    public async Task RunAsync(CatalogEntry entry, ClientLease lease, CancellationToken cancellationToken)
    {
        var name = entry.Key.Resource;
        if (Definitions.Decode<DeadLetterRoute>(entry) is not { } route || broker.FindSubscription(name) is not var (topic, id))
        {
            return;
        }

        var host = new VirtualHost(route.VirtualHost, lease, broker, cache);
        var queue = new Queue(name, name, topic, id, QueueDefinition.Native);
        await using var writer = new QueueWriter(host, options);
        TemporaryTopics.Add(host.Access, broker, topic);
        await host.ResolveAsync(queue, cancellationToken);
        await using var source = new QueueSource(host, queue);
        var warning = new DeadLetterWarning(route.VirtualHost, route.Queue, time, logger);

        // The buffer is created before its queue, which therefore gets time to appear.
        var start = time.GetTimestamp();
        while (IsInUse()
            || time.GetElapsedTime(start) < host.Client.Options.RequestTimeout
            || !await broker.TrySyncAsync().WaitAsync(cancellationToken) || IsInUse()
            || await host.Admin.Queues.CountAsync(name, cancellationToken) is not { Ready: 0, Retrying: 0, InFlight: 0 })
        {
            var letters = await source.Receiver.ReceiveAsync(BatchRecordsMax, TimeSpan.FromSeconds(10), cancellationToken);
            if (letters.Count > 0 && !await broker.TrySyncAsync().WaitAsync(cancellationToken))
            {
                source.Receiver.Settle([.. letters], SettleVerb.Release);
                await Task.Delay(TimeSpan.FromMilliseconds(RetryMs), time, cancellationToken);
                continue;
            }

            List<Task<ClusterLogException?>> sent = [];
            foreach (var letter in letters)
            {
                sent.Add(await SendAsync(host, writer, route, letter.Record, cancellationToken));
            }

            var errors = await Task.WhenAll(sent).WaitAsync(cancellationToken);
            source.Receiver.Settle([.. letters.Where((_, i) => errors[i] is null)], SettleVerb.Ack);

            // A retry later keeps one undeliverable letter from blocking the rest.
            foreach (var failed in letters.Zip(errors).Where(static pair => pair.Second is not null).GroupBy(static pair => pair.Second!.Code))
            {
                source.Receiver.Settle([.. failed.Select(static pair => pair.First)], SettleVerb.Fail, RetryMs, failed.Key.ToString());
                warning.Report(failed.First().Second!.Message);
            }
        }

        await host.Admin.Queues.DeleteAsync(name, cancellationToken);

        bool IsInUse() => host.FindQueue(route.Queue)?.Definition.DeadLetterBuffer == name;
    }

    /// <summary>Buffers the letter's copies, and returns their outcome.</summary>
    private async Task<Task<ClusterLogException?>> SendAsync(
        VirtualHost host, QueueWriter writer, DeadLetterRoute route, ConsumedRecord letter, CancellationToken cancellationToken)
    {
        var outcome = new TaskCompletionSource<ClusterLogException?>(TaskCreationOptions.RunContinuationsAsynchronously);
        try
        {
            var (message, router) = (ToMessage(route, letter), new Router(host));
            var queues = route.Exchange is null ? [] : router.Route(message).FindAll(queue => !Deaths.IsCycle(message, queue.Name));
            var open = queues.Count + 1;
            await writer.WriteAsync(message, queues, OnDelivery, cancellationToken);
            OnDelivery(default);

            void OnDelivery(DeliveryReport report)
            {
                if (report.Error is not null || Interlocked.Decrement(ref open) == 0)
                {
                    outcome.TrySetResult(report.Error);
                }
            }
        }
        catch (Exception error) when (error is ClusterLogException or AmqpException)
        {
            outcome.TrySetResult(error as ClusterLogException ?? new(ErrorCode.InvalidArgument, error.Message));
        }

        return outcome.Task;
    }

    private Message ToMessage(DeadLetterRoute route, ConsumedRecord letter)
    {
        var message = MessageRecords.ToMessage(letter with { Headers = [.. LetterHeaders.OfOriginal(letter)] }, route.Queue);
        var reason = letter.GetHeader(LetterHeaders.Reason) switch { "expired" => "expired", "overflow" => "maxlen", Deaths.Rejected => Deaths.Rejected, _ => "delivery_limit" };
        Deaths.Add(message, route.Queue, reason, time.GetUtcNow());
        (message.Exchange, message.RoutingKey) = (route.Exchange ?? "", route.RoutingKey ?? message.RoutingKey);
        if (route.RoutingKey is not null)
        {
            message.Headers!.Remove("CC");
        }

        return message;
    }
}
