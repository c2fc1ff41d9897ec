using ClusterLog.Chaos.Brokers;
using ClusterLog.Chaos.Workloads.Gateways;
using ClusterLog.Checking.Histories;
using StackExchange.Redis;

namespace ClusterLog.Chaos.Workloads.Redis;

/// <summary>
/// StackExchange.Redis on one stream with one group. Each connection is a new consumer, so the entries that one has
/// refused or abandoned come again only through XAUTOCLAIM.
/// </summary>
internal sealed class RedisStreamClient(RunContext run, GatewayTargets targets) : IQueueClient
{
    private const string Group = "workers";
    private const int Count = 200;
    private const int ClaimAfterMs = 3000;
    private const int TimeoutMs = 10_000;

    private static readonly TimeSpan IdlePause = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan DrainMax = TimeSpan.FromSeconds(20);

    private readonly RedisKey _stream = $"{run.Name}.redis";
    private readonly StreamLedger _ledger = new();
    private int _consumers;

    public string Protocol => "Redis";

    public static IWorkload Start(RunContext run, GatewayTargets targets) =>
        new AdminWork(run, "Redis", async (_, finishing, token) =>
        {
            var client = new RedisStreamClient(run, targets);
            var work = new GatewayWork(run, client, targets.Brokers.Count);
            await work.RunAsync(finishing, token);
            await work.RetryAsync(7, client.AuditAsync, token);
        });

    public async Task DeclareAsync(int broker, CancellationToken cancellationToken)
    {
        await using var connection = await ConnectAsync(broker);
        try
        {
            await connection.GetDatabase().StreamCreateConsumerGroupAsync(_stream, Group, "0", createStream: true);
        }
        catch (RedisServerException error) when (error.Message.StartsWith("BUSYGROUP", StringComparison.Ordinal))
        {
            // An earlier attempt has created it.
        }
    }

    public async Task SendAsync(
        int broker, IAsyncEnumerable<string[]> batches, Action<string> confirmed, CancellationToken cancellationToken)
    {
        await using var connection = await ConnectAsync(broker);
        await foreach (var bodies in batches)
        {
            var (batch, floor) = (connection.GetDatabase().CreateBatch(), _ledger.Now.HighestId);
            var replies = Array.ConvertAll(bodies, body => batch.StreamAddAsync(_stream, "n", body));
            batch.Execute();
            Task all = Task.WhenAll(replies);
            await all.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            foreach (var (body, reply) in bodies.Zip(replies).Where(static pair => pair.Second.IsCompletedSuccessfully))
            {
                floor = _ledger.OnAdded((await reply)!, body, floor);
                confirmed(body);
            }

            await all;
        }
    }

    public async Task ReceiveAsync(int broker, Func<string, bool> accept, CancellationToken cancellationToken)
    {
        await using var connection = await ConnectAsync(broker);
        var consumer = NewConsumer();
        while (true)
        {
            var count = await ConsumeAsync(connection.GetDatabase(), consumer, accept, cancellationToken);
            await Task.Delay(count < Count ? IdlePause : TimeSpan.Zero, run.Time, cancellationToken);
        }
    }

    /// <summary>Finishes the entries that are left, such as those of unanswered XADDs, and reads the stream.</summary>
    private async Task AuditAsync(int broker, CancellationToken cancellationToken)
    {
        await using var connection = await ConnectAsync(broker);
        var (redis, consumer, started) = (connection.GetDatabase(), NewConsumer(), run.Time.GetTimestamp());
        while (run.Time.GetElapsedTime(started) < DrainMax
            && (await ConsumeAsync(redis, consumer, static _ => true, cancellationToken) > 0
                || (await redis.StreamPendingAsync(_stream, Group)).PendingMessageCount > 0))
        {
            await Task.Delay(IdlePause, run.Time, cancellationToken);
        }

        List<(string Id, string Body)> stored = [];
        while (await redis.StreamRangeAsync(_stream, stored.Count == 0 ? "-" : $"({stored[^1].Id}", "+", 5000)
            is { Length: > 0 } page)
        {
            stored.AddRange(page.Select(Read));
        }

        run.History.Write(RunFunctions.Redis, null, Outcome.Ok, _ledger.Audit(stored));
    }

    private async Task<int> ConsumeAsync(
        IDatabase redis, string consumer, Func<string, bool> accept, CancellationToken cancellationToken)
    {
        var sent = _ledger.Now;
        var claimed = (await redis.StreamAutoClaimAsync(_stream, Group, consumer, ClaimAfterMs, "0-0", Count))
            .ClaimedEntries.Select(Read).ToList();
        claimed.ForEach(entry => _ledger.OnDelivered(entry.Id, entry.Body, sent, isClaim: true));

        sent = _ledger.Now;
        var fresh = (await redis.StreamReadGroupAsync(_stream, Group, consumer, ">", Count)).Select(Read).ToList();
        fresh.ForEach(entry => _ledger.OnDelivered(entry.Id, entry.Body, sent, isClaim: false));

        // A consumer whose time is up abandons what it has read.
        cancellationToken.ThrowIfCancellationRequested();
        var done = claimed.Concat(fresh).Where(entry => accept(entry.Body)).Select(static entry => entry.Id).ToList();
        if (done.Count > 0)
        {
            done.ForEach(_ledger.OnProcessed);
            await redis.StreamAcknowledgeAsync(_stream, Group, [.. done.Select(static id => (RedisValue)id)]);
            done.ForEach(_ledger.OnAcknowledged);
        }

        return claimed.Count + fresh.Count;
    }

    private static (string Id, string Body) Read(StreamEntry entry) => (entry.Id!, entry["n"]!);

    private string NewConsumer() => $"consumer-{Interlocked.Increment(ref _consumers)}";

    private Task<ConnectionMultiplexer> ConnectAsync(int broker) =>
        ConnectionMultiplexer.ConnectAsync(new ConfigurationOptions
        {
            EndPoints = { targets.Brokers[broker].Redis },
            Ssl = targets.Trust is not null,
            SslClientAuthenticationOptions = _ => new()
            {
                TargetHost = targets.Brokers[broker].Client.Address.ToString(),
                CertificateChainPolicy = targets.Trust?.CertificateChainPolicy,
            },
            User = targets.Trust is null ? null : ClusterSecurity.Workload,
            Password = targets.Trust is null ? null : targets.Password,
            BacklogPolicy = BacklogPolicy.FailFast,
            ConnectRetry = 1,
            AsyncTimeout = TimeoutMs,
        });
}
