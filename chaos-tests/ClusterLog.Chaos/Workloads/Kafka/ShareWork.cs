using ClusterLog.Checking.Histories;
using ClusterLog.Client;
using ClusterLog.Kafka.Tests.Shares;
using ClusterLog.Protocol;
using Confluent.Kafka;

namespace ClusterLog.Chaos.Workloads.Kafka;

/// <summary>
/// A Kafka producer and a share group on a topic of their own. Consumers release one delivery in 50, and now and then
/// close while they hold records.
/// </summary>
internal sealed class ShareWork(RunContext run, KafkaClients clients)
{
    private const int Consumers = 3;
    private const int DrainSecondsMax = 150;
    private const string ProducerName = "share-producer";

    private static readonly TimeSpan PollTime = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan CommitTime = TimeSpan.FromSeconds(10);

    private readonly ShareLedger _ledger = new();

    private string Name => NameOf(run);

    /// <summary>Creates the topic and the group's subscription, before any fault.</summary>
    public static async Task CreateAsync(RunContext run, ClusterLogClient client, CancellationToken cancellationToken)
    {
        var name = NameOf(run);
        var topic = new CreateTopicOptions { Partitions = run.Settings.Partitions, Config = Load.AgeRetention };

        // Faults outlast the locks, and must not turn records into dead letters.
        var settings = new Dictionary<string, string>(QueueWork.Options.Settings)
        {
            [SubscriptionSetting.FailuresMax] = "0",
        };
        await client.Admin.CreateTopicAsync(name, topic, cancellationToken);
        await client.Admin.CreateSubscriptionAsync(name, name, new() { Settings = settings }, cancellationToken);
    }

    public static IWorkload Start(RunContext run, KafkaClients clients) =>
        new AdminWork(run, "shares", (_, finishing, token) => new ShareWork(run, clients).RunAsync(finishing, token));

    /// <summary>Of the topic, the group and its subscription.</summary>
    private static string NameOf(RunContext run) => $"{run.Name}.shares";

    private async Task RunAsync(CancellationToken finishing, CancellationToken cancellationToken)
    {
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var consuming = Task.WhenAll(Enumerable.Range(1, Consumers).Select(number => Task.Factory.StartNew(
            () => Consume(number, stop.Token),
            CancellationToken.None,
            TaskCreationOptions.LongRunning,
            TaskScheduler.Default)));
        try
        {
            await ProduceAsync(finishing, cancellationToken);
            for (var seconds = 0; seconds < DrainSecondsMax && _ledger.Audit().Lost.Length > 0; seconds++)
            {
                await Task.Delay(TimeSpan.FromSeconds(1), run.Time, cancellationToken);
            }
        }
        finally
        {
            await stop.CancelAsync();
            await consuming;
        }

        run.History.Write(RunFunctions.Shares, null, Outcome.Ok, _ledger.Audit());
    }

    private async Task ProduceAsync(CancellationToken finishing, CancellationToken cancellationToken)
    {
        var config = new ProducerConfig(clients.Configure(ProducerName)) { EnableIdempotence = true };
        using var producer = new ProducerBuilder<string, string>(config)
            .SetLogHandler((_, line) => clients.Log(run, ProducerName, line.Message))
            .SetErrorHandler((_, error) => clients.OnError(run, ProducerName, error))
            .Build();
        using var pace = new Pace(run.Settings.Rate / 4.0, run.Time);
        for (var number = 0L; !finishing.IsCancellationRequested;)
        {
            for (var due = await pace.WaitAsync(cancellationToken); due > 0; due--, number++)
            {
                producer.Produce(Name, new() { Key = $"{number}", Value = $"{number}" }, OnReport);
            }
        }

        while (producer.Flush(TimeSpan.Zero) > 0)
        {
            await Task.Delay(TimeSpan.FromMilliseconds(50), run.Time, cancellationToken);
        }
    }

    private void OnReport(DeliveryReport<string, string> report)
    {
        if (report.Error.IsError)
        {
            run.NoteFailure(ProducerName, new KafkaException(report.Error));
        }
        else
        {
            _ledger.OnProduced(report.Message.Value);
        }
    }

    private void Consume(int number, CancellationToken stop)
    {
        var (name, random) = ($"share-consumer-{number}", run.NewRandom(7000 + number));
        var config = clients.Configure(name);
        config.Set("group.id", Name);
        config.Set("log_level", "0");
        config.SocketTimeoutMs = (int)CommitTime.TotalMilliseconds;
        while (!stop.IsCancellationRequested)
        {
            using var consumer = new ShareConsumer(config, Name);
            var (startedAt, lifetime) = (run.Time.GetTimestamp(), TimeSpan.FromSeconds(random.Next(10, 60)));
            try
            {
                while (consumer.Poll(PollTime) is var records
                    && !stop.IsCancellationRequested
                    && run.Time.GetElapsedTime(startedAt) < lifetime)
                {
                    Settle(consumer, records, random);
                }
            }
            catch (KafkaException error)
            {
                // Only the audit decides.
                clients.Log(run, name, $"{error.Error.Code}: {error.Message}");
                stop.WaitHandle.WaitOne(PollTime);
            }
        }
    }

    private void Settle(ShareConsumer consumer, ShareRecord[] records, Random random)
    {
        var byAcceptance = records.ToLookup(_ => random.Next(50) != 0);
        foreach (var same in byAcceptance)
        {
            foreach (var record in same)
            {
                consumer.Acknowledge(record, same.Key ? ShareVerdict.Accept : ShareVerdict.Release);
                _ledger.OnDelivered(record.Value, record.Deliveries, same.Key);
            }
        }

        var results = records.Length > 0 ? consumer.Commit(CommitTime) : [];
        foreach (var record in byAcceptance[true])
        {
            if (results.TryGetValue(new(record.Topic, record.Partition), out var error)
                && error == Confluent.Kafka.ErrorCode.NoError)
            {
                _ledger.OnConfirmed(record.Value, record.Deliveries);
            }
        }
    }
}
