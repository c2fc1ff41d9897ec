using ClusterLog.Checking.Histories;

namespace ClusterLog.Chaos.Workloads.Gateways;

/// <summary>Repeats a gateway client's work on a random broker, after each error and every 30 seconds.</summary>
internal static class GatewayRetry
{
    private static readonly TimeSpan ConnectionLifetime = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(1);

    /// <param name="who">Seeds the choice of brokers.</param>
    public static async Task RunAsync(
        RunContext run,
        string protocol,
        int who,
        int brokers,
        Func<int, CancellationToken, Task> attempt,
        CancellationToken stop)
    {
        var random = run.NewRandom(6000 + who);
        while (!stop.IsCancellationRequested)
        {
            using var late = new CancellationTokenSource(ConnectionLifetime, run.Time);
            using var end = CancellationTokenSource.CreateLinkedTokenSource(late.Token, stop);
            try
            {
                await attempt(random.Next(brokers), end.Token);
                return;
            }
            catch (Exception error)
            {
                // Under faults the libraries throw many types. Only the audit decides.
                var reason = $"{error.GetType().Name}: {error.Message}";
                run.History.Write(RunFunctions.Reconnect, protocol, Outcome.Ok, reason);
                await Task.Delay(RetryDelay, run.Time, CancellationToken.None);
            }
        }
    }
}
