using System.Collections.Concurrent;
using System.Text;
using Amazon.Kinesis;
using Amazon.Kinesis.Model;
using ClusterLog.Chaos.Workloads.Gateways;
using ClusterLog.Checking.Histories;

namespace ClusterLog.Chaos.Workloads.Kinesis;

/// <summary>
/// Puts numbered records with AWSSDK.Kinesis, and reads each shard with GetRecords and with SubscribeToShard. Each
/// client moves to a random broker after an error and every 30 seconds. It contacts nothing but the brokers.
/// </summary>
internal sealed class KinesisWork(RunContext run, GatewayTargets targets)
{
    private const int Shards = 2;
    private const int BatchSize = 10;
    private const int DrainSecondsMax = 150;

    private readonly string _stream = $"{run.Name}.kinesis";
    private readonly ConcurrentDictionary<string, (string Shard, string Number)> _acknowledged = new();
    private readonly ConcurrentDictionary<string, string> _continuations = new();
    private readonly ConcurrentQueue<string> _disordered = new();
    private readonly ShardLedger _polled = new("Kinesis GetRecords");
    private readonly ShardLedger _pushed = new("Kinesis fan-out");
    private string _consumer = "";
    private long _sent;

    public static IWorkload Start(RunContext run, GatewayTargets targets) => new AdminWork(
        run, "Kinesis", (_, finishing, token) => new KinesisWork(run, targets).RunAsync(finishing, token));

    private static string BodyOf(Record record) => Encoding.UTF8.GetString(record.Data.ToArray());

    private async Task RunAsync(CancellationToken finishing, CancellationToken cancellationToken)
    {
        await RetryAsync(0, DeclareAsync, finishing);
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var reading = Task.WhenAll(Enumerable.Range(0, Shards).SelectMany(shard => new[]
        {
            RetryAsync(10 + shard, (client, token) => PollAsync(client, $"shardId-{shard:D12}", token), stop.Token),
            RetryAsync(20 + shard, (client, token) => ListenAsync(client, $"shardId-{shard:D12}", token), stop.Token),
        }));
        await Task.WhenAll(RetryAsync(1, PutAsync, finishing), RetryAsync(2, PutAsync, finishing));
        ShardLedger[] ledgers = [_polled, _pushed];
        for (var seconds = 0; seconds < DrainSecondsMax && !stop.IsCancellationRequested
            && ledgers.Any(ledger => ledger.Missing(_acknowledged).Any()); seconds++)
        {
            await Task.Delay(TimeSpan.FromSeconds(1), run.Time, CancellationToken.None);
        }

        await stop.CancelAsync();
        await reading;
        foreach (var audit in ledgers.Select(ledger => ledger.Audit(_acknowledged, _sent)))
        {
            var whole = audit with { Disordered = [.. audit.Disordered, .. _disordered] };
            run.History.Write(RunFunctions.Gateway, null, Outcome.Ok, whole);
        }
    }

    // Each step may have succeeded in an attempt whose answer was lost.
    private async Task DeclareAsync(AmazonKinesisClient client, CancellationToken token)
    {
        var arn = "arn:aws:kinesis:us-east-1:000000000000:stream/" + _stream;
        if (!(await client.ListStreamsAsync(token)).StreamNames.Contains(_stream))
        {
            await client.CreateStreamAsync(new() { StreamName = _stream, ShardCount = Shards }, token);
        }

        var registered = await client.ListStreamConsumersAsync(new() { StreamARN = arn }, token);
        var request = new RegisterStreamConsumerRequest { StreamARN = arn, ConsumerName = "c" };
        var consumer = registered.Consumers.FirstOrDefault()
            ?? (await client.RegisterStreamConsumerAsync(request, token)).Consumer;
        _consumer = consumer.ConsumerARN;
    }

    private async Task PutAsync(AmazonKinesisClient client, CancellationToken token)
    {
        var interval = TimeSpan.FromSeconds(Math.Max(0.001, 4.0 * BatchSize / run.Settings.Rate));
        using var timer = new PeriodicTimer(interval, run.Time);
        Dictionary<string, string> lastNumbers = [];
        while (await timer.WaitForNextTickAsync(token))
        {
            var bodies = Enumerable.Range(0, BatchSize).Select(_ => $"{Interlocked.Increment(ref _sent)}").ToList();
            var records = bodies.ConvertAll(static body =>
                new PutRecordsRequestEntry { PartitionKey = body, Data = new(Encoding.UTF8.GetBytes(body)) });
            var response = await client.PutRecordsAsync(new() { StreamName = _stream, Records = records }, token);
            var stored = bodies.Zip(response.Records).Where(static one => one.Second.ErrorCode is null);
            foreach (var (body, result) in stored)
            {
                if (string.CompareOrdinal(result.SequenceNumber, lastNumbers.GetValueOrDefault(result.ShardId)) <= 0)
                {
                    _disordered.Enqueue($"{body} was stored before an earlier record of its producer");
                }

                lastNumbers[result.ShardId] = result.SequenceNumber;
                _acknowledged[body] = (result.ShardId, result.SequenceNumber);
            }
        }
    }

    private async Task PollAsync(AmazonKinesisClient client, string shard, CancellationToken token)
    {
        var last = _polled.LastOf(shard);
        var request = new GetShardIteratorRequest
        {
            StreamName = _stream,
            ShardId = shard,
            ShardIteratorType = last is null ? "TRIM_HORIZON" : "AFTER_SEQUENCE_NUMBER",
            StartingSequenceNumber = last,
        };
        for (var iterator = (await client.GetShardIteratorAsync(request, token)).ShardIterator; ;)
        {
            var page = await client.GetRecordsAsync(new() { ShardIterator = iterator, Limit = 500 }, token);
            page.Records.ForEach(record => _polled.Add(shard, record.SequenceNumber, BodyOf(record)));
            iterator = page.NextShardIterator;
            await Task.Delay(TimeSpan.FromMilliseconds(page.MillisBehindLatest == 0 ? 200 : 0), run.Time, token);
        }
    }

    private async Task ListenAsync(AmazonKinesisClient client, string shard, CancellationToken token)
    {
        var number = _continuations.GetValueOrDefault(shard);
        var from = new StartingPosition
        {
            Type = number is null ? "TRIM_HORIZON" : "AT_SEQUENCE_NUMBER",
            SequenceNumber = number,
        };
        var response = await client.SubscribeToShardAsync(
            new() { ConsumerARN = _consumer, ShardId = shard, StartingPosition = from }, token);
        using var events = response.EventStream;
        await foreach (var one in events.WithCancellation(token))
        {
            if (one is SubscribeToShardEvent page)
            {
                page.Records.ForEach(record => _pushed.Add(shard, record.SequenceNumber, BodyOf(record)));
                _continuations[shard] = page.ContinuationSequenceNumber;
            }
        }

        throw new EndOfStreamException("The subscription ended.");
    }

    private Task RetryAsync(
        int who, Func<AmazonKinesisClient, CancellationToken, Task> attempt, CancellationToken stop) =>
        GatewayRetry.RunAsync(run, "Kinesis", 100 + who, targets.Brokers.Count, async (broker, token) =>
        {
            var address = $"{targets.Brokers[broker].Aws}";
            var config = AwsConnection.Configure(new AmazonKinesisConfig(), address, targets.Trust);
            using var client = new AmazonKinesisClient(targets.Key.Id, targets.Key.Secret, config);
            await attempt(client, token);
        }, stop);
}
