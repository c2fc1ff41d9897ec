using ClusterLog.Broker.Hosting.Options;
using ClusterLog.Client;
using ClusterLog.Server.Hosting;
using ClusterLog.Server.Logging;
using Microsoft.Extensions.Logging;

namespace ClusterLog.Server.Demo;

/// <summary>The workload of <c>dev --demo</c>: a few orders a second are paid, shipped, confirmed and counted.</summary>
internal sealed class DemoWorkload(ClusterLogClient client, TimeProvider time)
{
    // A burst at the start, with more invalid orders than usual, fills the pages at once.
    private const int BurstOrders = 120;

    private static readonly TimeSpan RestartDelay = TimeSpan.FromSeconds(5);

    /// <summary>Runs until cancelled. After a failure, such as a deleted topic, it sets up and starts again.</summary>
    public static async Task RunAsync(IReadOnlyList<BrokerOptions> brokers, ILogger logger, CancellationToken cancellationToken)
    {
        var options = DevCluster.ClientOptions(brokers, "demo-shop");
        while (!cancellationToken.IsCancellationRequested)
        {
            try
            {
                await using var client = new ClusterLogClient(options);
                await new DemoWorkload(client, options.TimeProvider).ProcessAsync(cancellationToken);
            }
            catch (Exception error)
            {
                if (!cancellationToken.IsCancellationRequested)
                {
                    logger.DemoRestarts(error.Message);
                }
            }

            await Task.Delay(RestartDelay, options.TimeProvider, cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private async Task ProcessAsync(CancellationToken cancellationToken)
    {
        await DemoSetup.RunAsync(client, cancellationToken);
        await using var producer = client.CreateProducer(new() { DeliveryTimeout = RestartDelay });
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        Task[] parts =
        [
            OrderAsync(producer, stop.Token),
            client.WorkAsync(DemoSetup.Payments, (order, token) => PayAsync(producer, order, token), new() { Workers = 4 }, stop.Token),
            client.WorkAsync(DemoSetup.Emails, (_, token) => PauseAsync(170, token), cancellationToken: stop.Token),
            .. Enumerable.Range(0, 2).Select(_ => client.ConsumeAsync(
                DemoSetup.Analytics, [DemoSetup.Orders], (_, token) => PauseAsync(50, token), cancellationToken: stop.Token)),
        ];
        await Task.WhenAny(parts);
        await stop.CancelAsync();
        await Task.WhenAll(parts);
    }

    private async Task OrderAsync(Producer producer, CancellationToken cancellationToken)
    {
        var random = new Random((int)time.GetTimestamp());
        for (var number = 1L; ; number++)
        {
            var order = DemoOrder.Create(random);
            var isBurst = number <= BurstOrders;
            await producer.ProduceAsync((number % (isBurst ? 17 : 200) == 0 ? order.Spoil(number) : order).ToRecord(), cancellationToken);

            // A wave, so that the email queue fills and drains.
            await PauseAsync(isBurst ? 0 : 220 + (120 * Math.Sin(number / 50.0)), cancellationToken);
        }
    }

    private async Task PayAsync(Producer producer, LeasedRecord leased, CancellationToken cancellationToken)
    {
        var order = DemoOrder.Parse(leased.Record);
        await PauseAsync(40, cancellationToken);
        if (leased.Deliveries == 1 && leased.Record.Offset.Value % 12 == 5)
        {
            throw new TimeoutException("The payment gateway did not answer");
        }

        await producer.ProduceAsync(order.ToShipment(), cancellationToken);
    }

    private Task PauseAsync(double milliseconds, CancellationToken cancellationToken) =>
        Task.Delay(TimeSpan.FromMilliseconds(milliseconds), time, cancellationToken);
}
