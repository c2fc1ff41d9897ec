using ClusterLog.Amqp.Messages;
using ClusterLog.Amqp.Model;
using ClusterLog.Amqp.Publishing;
using ClusterLog.Amqp.Topology;
using ClusterLog.Client;
using ClusterLog.Client.Records;
using ClusterLog.Gateways;
using ClusterLog.Gateways.Jobs;
using ClusterLog.Gateways.Sessions;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Catalog;
using ClusterLog.Protocol.Text;
using Microsoft.Extensions.Logging;
using LetterTrail = ClusterLog.Protocol.Batches.LetterTrail;

namespace ClusterLog.Amqp.Consuming;

/// <summary>
/// Below feature level 22, publishes a buffer's letters to its exchange as 0.2.0 does: at least once, as ordinary
/// messages with <c>x-death</c>. Brokers of 0.2.0 run only their own share of these jobs, so upgraded ones must too.
/// </summary>
internal sealed class LegacyLetterForwarder(
    AmqpOptions options,
    ILocalBroker broker,
    TopologyCache cache,
    TimeProvider time,
    ILogger<LegacyLetterForwarder> logger) : IBackgroundJob
{
    private const int BatchRecordsMax = 256;
    private const int RetryMs = 10_000;

    public string Kind => DeadLetterRoute.Kind;

    /// <summary>Whether brokers forward the letters. Tests replace it, as their clusters have the last level.</summary>
    public Func<bool> IsSuperseded { get; init; } = () => broker.HasQueueModel;

    public bool IsNeeded(CatalogEntry entry) => !IsSuperseded();

    public async Task RunAsync(CatalogEntry entry, ClientLease lease, CancellationToken cancellationToken)
    {
        var name = entry.Key.Resource;
        if (DeadLetterRoute.Of(entry) is not { } route || broker.FindSubscription(name) is not var (topic, id))
        {
            return;
        }

        var host = new VirtualHost(route.VirtualHost, lease, broker, cache);
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var superseded = host.UntilAsync(IsSuperseded, stop.Token);
        var forwarding = ProcessAsync(host, new(name, name, topic, id, QueueDefinition.Native), route, stop.Token);
        var first = await Task.WhenAny(superseded, forwarding);
        await stop.CancelAsync();
        await Task.WhenAll(superseded, forwarding).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await first;
    }

    private async Task ProcessAsync(
        VirtualHost host, Queue buffer, DeadLetterRoute route, CancellationToken cancellationToken)
    {
        await using var writer = new QueueWriter(host, options);
        WatchedTopics.Add(host.Client, broker, buffer.Topic);
        await host.ResolveAsync(buffer, cancellationToken);
        await using var source = new QueueSource(host, buffer);
        var (queues, receiver) = (host.Admin.Queues, source.Receiver);
        string? logged = null;

        // The buffer is created before its queue, which therefore gets time to appear.
        var start = time.GetTimestamp();
        while (IsInUse()
            || time.GetElapsedTime(start) < host.Client.Options.RequestTimeout
            || !await broker.TrySyncAsync().WaitAsync(cancellationToken) || IsInUse()
            || await queues.CountAsync(buffer.Name, cancellationToken) is not { Ready: 0, Retrying: 0, InFlight: 0 })
        {
            var letters = await receiver.ReceiveAsync(BatchRecordsMax, TimeSpan.FromSeconds(10), cancellationToken);

            // With outdated bindings, a letter would miss a queue or be dropped as unroutable.
            if (letters.Count > 0 && !await broker.TrySyncAsync().WaitAsync(cancellationToken))
            {
                throw Router.UnknownRoute();
            }

            List<Task<string?>> sent = [];
            foreach (var letter in letters)
            {
                sent.Add(await SendAsync(host, writer, route, letter.Record, cancellationToken));
            }

            // A retry later keeps one undeliverable letter from blocking the rest.
            var errors = await Task.WhenAll(sent).WaitAsync(cancellationToken);
            receiver.Settle([.. letters.Where((_, i) => errors[i] is null)], SettleVerb.Ack);
            if (Array.Find(errors, static one => one is not null) is { } error)
            {
                receiver.Settle([.. letters.Where((_, i) => errors[i] is not null)], SettleVerb.Fail, RetryMs);
                if (error != logged)
                {
                    logger.JobFailed(buffer.Name, PrintableText.Escape(logged = error));
                }
            }
        }

        await queues.DeleteAsync(buffer.Name, cancellationToken);

        bool IsInUse() => host.FindQueue(route.Queue)?.Definition.DeadLetterBuffer == buffer.Name;
    }

    /// <summary>Buffers the letter's copies. The inner task tells why one was not stored, or null.</summary>
    private static async Task<Task<string?>> SendAsync(
        VirtualHost host,
        QueueWriter writer,
        DeadLetterRoute route,
        ConsumedRecord letter,
        CancellationToken cancellationToken)
    {
        var outcome = new TaskCompletionSource<string?>(TaskCreationOptions.RunContinuationsAsynchronously);
        try
        {
            var message = ToMessage(route, letter, host.Broker.Clock.GetUtcNow());
            var routed = route.Exchange is null ? [] : new Router(host).Route(message);
            var queues = routed.FindAll(queue => !Deaths.IsCycle(message, queue.Name))
                .ConvertAll(static queue => queue.Definition.IsStream ? queue with { DelayMs = 0 } : queue);

            // Routes grant nothing here, even if the feature level rises during this batch.
            queues.ForEach(queue => writer.Access.Authorize(queue.Topic));
            var open = queues.Count + 1;
            await writer.WriteAsync(message, queues, OnDelivery, cancellationToken);
            OnDelivery(default);

            void OnDelivery(DeliveryReport report)
            {
                if (report.Error is not null || Interlocked.Decrement(ref open) == 0)
                {
                    outcome.TrySetResult(report.Error?.Message);
                }
            }
        }
        catch (Exception error) when (error is ClusterLogException or AmqpException)
        {
            outcome.TrySetResult(error.Message);
        }

        return outcome.Task;
    }

    private static Message ToMessage(DeadLetterRoute route, ConsumedRecord letter, DateTimeOffset now)
    {
        var original = letter with { Headers = [.. LetterHeaders.OfOriginal(letter)] };
        var message = MessageRecords.ToMessage(original, route.Queue);
        var copies = (message.Headers?.Find("CC").Items() ?? []).Select(static key => key.Text).OfType<string>();
        var reason = LetterTrail.ReasonOf(letter.GetHeader(LetterHeaders.Reason));
        var trail = new LetterTrail(message.Exchange, [message.RoutingKey, .. copies], [])
            .Add(route.Queue, reason, now.ToUnixTimeMilliseconds(), route.Exchange ?? string.Empty, route.RoutingKey);
        Deaths.Apply(message, trail);
        return message;
    }
}
