using System.Collections;
using ClusterLog.Client;

namespace ClusterLog.Queues;

/// <summary>
/// Fills one partition with small records that have random priorities and delays, counts the delayed ones and drains
/// it. Between the steps it prints "step NAME TOPIC" and waits for a line, so that its script can measure or kill.
/// </summary>
internal sealed class DeepRun(FilledQueues queues, int records, TimeProvider time)
{
    private const int ValueBytes = 50;
    private const int Workers = 4;
    private const int AtATime = 1_000;

    /// <summary>How far the brokers' clock may be behind ours.</summary>
    private static readonly TimeSpan ClockSlack = TimeSpan.FromSeconds(1);

    private static readonly TimeSpan IdleMax = TimeSpan.FromMinutes(2);

    private readonly Random _random = new(1);
    private readonly List<long> _dueTimes = [];
    private readonly BitArray _received = new(records);
    private int _distinct;
    private int _early;

    /// <summary>How many priorities there are.</summary>
    public int Priorities { get; init; }

    public int DelayedPercent { get; init; }

    /// <summary>Delays are spread evenly up to this.</summary>
    public TimeSpan DelayMax { get; init; }

    /// <summary>False if a count is wrong, or a record came early or not at all.</summary>
    public async Task<bool> RunAsync()
    {
        var value = new byte[ValueBytes];
        var name = await queues.CreateAsync(partitions: 1, records, (topic, _) => NextRecord(topic, value));
        await AwaitScriptAsync("filled", name);

        var started = time.GetTimestamp();
        var isRight = await CheckCountAsync(name);
        await DrainAsync(name, records / 10);
        await AwaitScriptAsync("begun", name);
        isRight &= await CheckCountAsync(name);
        await DrainAsync(name, records);

        var seconds = time.GetElapsedTime(started).TotalSeconds;
        Console.WriteLine($"{_distinct:N0} of {records:N0} records drained in {seconds:N1} s, {_early:N0} early");
        return isRight && _distinct == records && _early == 0;
    }

    private static async Task AwaitScriptAsync(string step, string topic)
    {
        Console.WriteLine($"step {step} {topic}");
        await Console.In.ReadLineAsync();
    }

    private ProducerRecord NextRecord(string topic, byte[] value)
    {
        var record = new ProducerRecord(topic, value) { Priority = (byte)_random.Next(Priorities) };
        if (_random.Next(100) >= DelayedPercent)
        {
            return record;
        }

        var dueAt = time.GetUtcNow() + (DelayMax * _random.NextDouble());
        _dueTimes.Add(dueAt.ToUnixTimeMilliseconds());
        return record with { DeliverAt = dueAt };
    }

    /// <summary>Lists the queue, as an operator does, until the leader says that its count is exact.</summary>
    private async Task<bool> CheckCountAsync(string name)
    {
        var started = time.GetTimestamp();
        while (time.GetElapsedTime(started) < IdleMax)
        {
            var before = time.GetUtcNow();
            var queue = (await queues.Client.Admin.Queues.ListAsync()).Single(listed => listed.Name == name);
            var after = time.GetUtcNow();
            if (queue.Unanswered.Count == 0 && queue.Depth.Uninspected == 0)
            {
                var least = CountDueAfter(after + ClockSlack);
                var most = CountDueAfter(before - ClockSlack);
                Console.WriteLine($"{queue.Depth.Delayed:N0} delayed, known after "
                    + $"{time.GetElapsedTime(started).TotalSeconds:N1} s; expected {least:N0} to {most:N0}");
                return least <= queue.Depth.Delayed && queue.Depth.Delayed <= most;
            }

            await Task.Delay(TimeSpan.FromMilliseconds(100), time);
        }

        Console.WriteLine("FAILED: the count of delayed records stays unknown");
        return false;
    }

    private int CountDueAfter(DateTimeOffset moment)
    {
        var unixMs = moment.ToUnixTimeMilliseconds();
        return _dueTimes.Count(dueAt => dueAt > unixMs);
    }

    private async Task DrainAsync(string name, int wanted)
    {
        var options = new WorkerOptions { InFlightMax = 2 * Workers * AtATime };
        await using var worker = queues.Client.OpenWorker(name, options);
        await Task.WhenAll(Enumerable.Range(0, Workers).Select(_ => WorkAsync(worker, wanted)));
    }

    private async Task WorkAsync(Worker worker, int wanted)
    {
        var lastReceived = time.GetTimestamp();
        while (Volatile.Read(ref _distinct) < wanted && time.GetElapsedTime(lastReceived) < IdleMax)
        {
            var tasks = await worker.ReceiveAsync(AtATime, TimeSpan.FromSeconds(1));
            var now = time.GetUtcNow();
            lock (_received)
            {
                foreach (var task in tasks)
                {
                    var offset = (int)task.Record.Offset.Value;
                    _early += task.Record.DeliverAt > now ? 1 : 0;
                    _distinct += _received[offset] ? 0 : 1;
                    _received[offset] = true;
                    lastReceived = time.GetTimestamp();
                }
            }

            await worker.AckAsync(tasks);
        }
    }
}
