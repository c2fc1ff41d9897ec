using ClusterLog.Client;

namespace ClusterLog.Queues;

/// <summary>
/// Urgent records, one after the other, behind many others in one partition. For the first one the leader has to sort all of those.
/// </summary>
internal sealed class UrgentRun(FilledQueues queues, int records, TimeProvider time)
{
    private const int Priority = 9;
    private const int UrgentRecords = 5;

    /// <summary>False if an urgent record has overtaken nothing.</summary>
    public async Task<bool> RunAsync() =>
        await MeasureAsync("warm-up", 1_000) && await MeasureAsync("1,000 at a time", 1_000) && await MeasureAsync("one by one", 1);

    private async Task<bool> MeasureAsync(string what, int atATime)
    {
        var value = new byte[FilledQueues.ValueBytes];
        var name = await queues.CreateAsync(partitions: 1, records, (topic, _) => new ProducerRecord(topic, value));
        await using var producer = queues.Client.CreateProducer();
        await using var worker = queues.Client.OpenWorker(name);
        var (done, waits) = (0, new List<string>());
        for (var i = 0; i < UrgentRecords; i++)
        {
            var sentAt = time.GetTimestamp();
            await producer.ProduceAsync(new ProducerRecord(name, value) { Priority = Priority });
            while (waits.Count == i)
            {
                var tasks = await worker.ReceiveAsync(atATime);
                if (tasks.Any(static task => task.Record.Priority == Priority))
                {
                    var waitMs = time.GetElapsedTime(sentAt).TotalMilliseconds;
                    Samples.Record($"{what}: urgent {i}", waitMs);
                    waits.Add($"{waitMs:0}");
                }

                await worker.AckAsync(tasks);
                done += tasks.Count;
            }
        }

        Console.WriteLine($"{what}: urgent records came after {string.Join(", ", waits)} ms; {done:N0} of {records:N0} were done by then");
        return done < records;
    }
}
