using System.Buffers.Binary;
using ClusterLog.Client;

namespace ClusterLog.Queues;

/// <summary>Many workers on a queue that goes by keys: how busy they are, and what one slow key does to the others.</summary>
/// <param name="clients">How many clients share the workers.</param>
/// <param name="taskTime">How long a handler waits, in place of work.</param>
internal sealed class KeyOrderRun(FilledQueues queues, int clients, TimeSpan taskTime, TimeProvider time)
{
    private const int Keys = 1_000;
    private const int Partitions = 3;
    private const int Workers = 100;
    private const int SlowKey = 0;

    private static readonly TimeSpan SlowTime = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan Settling = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan Measured = TimeSpan.FromSeconds(6);

    private bool _isBroken;

    /// <summary>False if the order of a key was broken.</summary>
    public async Task<bool> RunAsync()
    {
        await MeasureAsync("warm-up", taskTime);
        var equal = await MeasureAsync("equal keys", taskTime);
        var others = await MeasureAsync("one key slow", SlowTime);
        Console.WriteLine($"beside the slow key the others have {others / equal:P1} of their throughput");
        return !_isBroken;
    }

    /// <summary>Returns the records a second of all keys but the one that may be slow.</summary>
    private async Task<double> MeasureAsync(string what, TimeSpan slowTime)
    {
        // Twice what can be done, so that no partition runs dry.
        var name = await queues.CreateAsync(Partitions, (int)(2 * Workers * ((Settling + Measured) / taskTime)), RecordOf, order: "key");
        var turns = new KeyTurns(Keys);
        var (started, busyTicks, others) = (time.GetTimestamp(), 0L, 0L);
        long MeasuredTicks() => Math.Clamp((time.GetElapsedTime(started) - Settling).Ticks, 0, Measured.Ticks);

        await WorkAsync(name, async (task, cancellationToken) =>
        {
            var (turn, key) = Math.DivRem(BinaryPrimitives.ReadInt32LittleEndian(task.Record.Value!.Value.Span), Keys);
            var began = MeasuredTicks();
            turns.Begin(key, turn);
            await Task.Delay(key == SlowKey ? slowTime : taskTime, time, cancellationToken);
            turns.End(key, turn);
            Interlocked.Add(ref busyTicks, MeasuredTicks() - began);
            if (key != SlowKey && began > 0 && began < Measured.Ticks)
            {
                Interlocked.Increment(ref others);
            }
        });

        var (rate, busy) = (others / Measured.TotalSeconds, (double)busyTicks / Measured.Ticks / Workers);
        Console.WriteLine($"{what}: {rate:N0} records/s, workers busy {busy:P1}, {turns.Broken} out of order");
        Samples.Record($"{what}: rate", rate);
        Samples.Record($"{what}: busy", 100 * busy);
        _isBroken |= turns.Broken > 0;
        return rate;
    }

    private async Task WorkAsync(string subscription, Func<LeasedRecord, CancellationToken, Task> handler)
    {
        using var ending = new CancellationTokenSource(Settling + Measured, time);
        await Task.WhenAll(Enumerable.Range(0, Workers).CountBy(worker => worker % clients).Select(async share =>
        {
            await using var client = queues.Connect();
            await client.WorkAsync(subscription, handler, new WorkerOptions { Workers = share.Value }, ending.Token);
        }));
    }

    private static ProducerRecord RecordOf(string topic, int number)
    {
        var value = new byte[FilledQueues.ValueBytes];
        BinaryPrimitives.WriteInt32LittleEndian(value, number);
        return new ProducerRecord(topic, value) { Key = BitConverter.GetBytes(number % Keys) };
    }
}
