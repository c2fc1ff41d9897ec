using ClusterLog.Checking.Histories;
using ClusterLog.Checking.Logs;
using Confluent.Kafka;

namespace ClusterLog.Chaos.Workloads.Kafka;

/// <summary>Idempotent librdkafka producers that write to the same topic as the native ones, so the log's checks cover them.</summary>
internal static class KafkaProducerWork
{
    private const int FirstNumber = 21;
    private const int Keys = 100;
    private const long ValuesPerProducer = 1_000_000_000_000;

    private static readonly CompressionType[] Codecs = [CompressionType.None, CompressionType.Lz4, CompressionType.Zstd];

    public static IEnumerable<IWorkload> Start(RunContext run, KafkaClients clients) => Enumerable.Range(FirstNumber, Codecs.Length).Select(
        number => new AdminWork(run, NameOf(number), (_, finishing, token) => RunAsync(run, clients, number, finishing, token)));

    private static string NameOf(int number) => $"kafka-producer-{number}";

    private static async Task RunAsync(
        RunContext run, KafkaClients clients, int number, CancellationToken finishing, CancellationToken cancellationToken)
    {
        var name = NameOf(number);
        var config = new ProducerConfig(clients.Configure(name)) { EnableIdempotence = true, CompressionType = Codecs[number - FirstNumber] };

        // A new epoch can store retries twice, and only this log says why one began.
        config.Debug ??= "eos";
        using var producer = new ProducerBuilder<string, byte[]>(config)
            .SetLogHandler((_, line) => clients.Log(run, name, line.Message))
            .SetErrorHandler((_, error) => clients.OnError(run, name, error))
            .Build();
        using var pace = new Pace((double)run.Settings.Rate / Codecs.Length, run.Time);
        try
        {
            for (var value = number * ValuesPerProducer; !finishing.IsCancellationRequested;)
            {
                for (var due = await pace.WaitAsync(cancellationToken); due > 0; due--)
                {
                    Send(run, producer, number, value++);
                }
            }
        }
        catch (KafkaException error)
        {
            run.NoteFailure(name, error);
        }

        while (producer.Flush(TimeSpan.Zero) > 0)
        {
            await Task.Delay(TimeSpan.FromMilliseconds(50), run.Time, cancellationToken);
        }
    }

    private static void Send(RunContext run, IProducer<string, byte[]> producer, int number, long value)
    {
        var payload = new byte[Payload.Bytes];
        Payload.Write(payload, value);
        var invoked = run.History.Now();
        producer.Produce(run.RecordsTopic, new() { Key = $"{number}-{value % Keys}", Value = payload }, report =>
        {
            // The delivery timeout of five minutes outlasts every fault.
            if (report.Error.IsError)
            {
                run.NoteFailure(NameOf(number), new KafkaException(report.Error));
            }

            var outcome = !report.Error.IsError ? Outcome.Ok : report.Status == PersistenceStatus.NotPersisted ? Outcome.Failed : Outcome.Unknown;
            var operation = new ProduceOperation(
                number, RunContext.PartitionKey(report.Partition), value, outcome, outcome == Outcome.Ok ? report.Offset.Value : null, invoked);
            run.History.Write(LogHistoryFormat.ToHistory(operation, run.History.Now()));
        });
    }
}
