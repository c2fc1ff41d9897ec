using System.Text;
using ClusterLog.Checking.Histories;
using ClusterLog.Checking.Logs;
using ClusterLog.Client;
using ClusterLog.Protocol;

namespace ClusterLog.Chaos.Workloads;

/// <summary>
/// An idempotent producer with <c>acks=all</c>: sends a number once each, at a steady rate. Keys are its own, and choose the partition, so
/// the order of a key is that of the producer there.
/// </summary>
internal sealed class ProducerWork : IWorkload
{
    private const int Keys = 100;

    private readonly CancellationTokenSource _stopping = new();
    private readonly RunContext _run;
    private readonly int _number;
    private readonly int _producers;
    private readonly ClusterLogClient _client;
    private readonly Producer _producer;
    private readonly byte[][] _keys;
    private readonly Task _work;

    /// <param name="run">The run.</param>
    /// <param name="number">Which producer this is, from 1.</param>
    /// <param name="producers">How many there are.</param>
    public ProducerWork(RunContext run, int number, int producers)
    {
        (_run, _number, _producers) = (run, number, producers);
        _keys = [.. Enumerable.Range(0, Keys).Select(key => Encoding.UTF8.GetBytes($"{number}-{key}"))];
        _client = run.NewClient($"producer-{number}", TimeSpan.FromSeconds(10));
        _producer = _client.CreateProducer(new ProducerOptions
        {
            Name = $"producer-{number}",
            DeliveryTimeout = TimeSpan.FromSeconds(run.Settings.Acks is null ? 30 : 300),

            // One of them compresses, since that takes other ways through the brokers.
            Compression = number == 2 ? CompressionType.Gzip : CompressionType.None,
        });
        _work = Task.Run(RunAsync);
    }

    /// <inheritdoc/>
    public async Task FinishAsync(CancellationToken cancellationToken)
    {
        await _stopping.CancelAsync();
        await _work.WaitAsync(cancellationToken);
        await _producer.FlushAsync(cancellationToken);
    }

    public async ValueTask DisposeAsync()
    {
        await _stopping.CancelAsync();
        await _work;
        await _producer.DisposeAsync();
        await _client.DisposeAsync();
        _stopping.Dispose();
    }

    private async Task RunAsync()
    {
        try
        {
            await ProcessAsync(_stopping.Token);
        }
        catch (OperationCanceledException) when (_stopping.IsCancellationRequested)
        {
            // The load ends.
        }
        catch (ClusterLogException error)
        {
            _run.NoteFailure($"producer {_number}", error);
        }
    }

    private async Task ProcessAsync(CancellationToken cancellationToken)
    {
        using var pace = new Pace((double)_run.Settings.Rate / _producers, _run.Time);
        var payload = new byte[Payload.Bytes];
        for (long sent = 0; ;)
        {
            for (var due = await pace.WaitAsync(cancellationToken); due > 0; due--, sent++)
            {
                var value = (sent * _producers) + _number;
                Payload.Write(payload, value);
                var record = new ProducerRecord(_run.RecordsTopic, payload) { Key = _keys[sent % Keys] };
                var invoked = _run.History.Now();
                await _producer.EnqueueAsync(record, report => OnDelivered(value, invoked, report), cancellationToken);
            }
        }
    }

    private void OnDelivered(long value, long invoked, DeliveryReport report)
    {
        var partition = RunContext.PartitionKey(report.Partition.Partition);
        var outcome = Outcomes.Of(report.Error);
        _run.Settings.Acks?.Add(report.Partition.Partition, invoked, _run.History.Now(), outcome == Outcome.Ok);
        long? offset = outcome == Outcome.Ok ? report.Offset.Value : null;
        _run.History.Write(LogHistoryFormat.ToHistory(
            new ProduceOperation(_number, partition, value, outcome, offset, invoked), _run.History.Now()));
    }
}
