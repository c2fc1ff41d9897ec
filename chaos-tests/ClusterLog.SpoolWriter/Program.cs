using System.Diagnostics;
using System.Globalization;
using ClusterLog.Client;
using ClusterLog.Client.Spool;
using ClusterLog.Queues;

if (args is not [("write" or "verify" or "bench") and var mode, var bootstrap, var topic, var directory, var size, var concurrency])
{
    Console.Error.WriteLine("Usage: ClusterLog.SpoolWriter write|verify|bench BOOTSTRAP TOPIC DIRECTORY RECORDS CALLERS");
    return 2;
}

var (records, callers) = (int.Parse(size, CultureInfo.InvariantCulture), int.Parse(concurrency, CultureInfo.InvariantCulture));
await using var client = new ClusterLogClient(new ClusterLogClientOptions { Bootstrap = bootstrap.Split(',') });
if (mode == "verify")
{
    return await VerifyAsync();
}

await using var spool = await ProducerSpool.OpenAsync(client, new SpoolOptions { Directory = directory });
await (mode == "write" ? WriteAsync() : BenchAsync());
return 0;

// Prints how many records are acknowledged and pending: on opening, and after each window of appends.
async Task WriteAsync()
{
    var next = (int)spool.GetStatus().Appended;
    var values = Enumerable.Range(0, callers).Select(_ => new byte[1024]).ToArray();
    Console.WriteLine($"{next} {spool.GetStatus().Pending}");
    while (next < records)
    {
        await Task.WhenAll(values.Take(records - next).Select(value => spool.AppendAsync(Record(next++, value)).AsTask()));
        Console.WriteLine($"{next} {spool.GetStatus().Pending}");
    }

    // A writer that is to be killed must not exit first.
    await Console.OpenStandardInput().CopyToAsync(Stream.Null);
    await spool.DrainAsync();
}

async Task BenchAsync()
{
    var watch = Stopwatch.StartNew();
    await Task.WhenAll(Enumerable.Range(0, callers).Select(async caller =>
    {
        var value = new byte[1024];
        for (var number = caller; number < records; number += callers)
        {
            await spool.AppendAsync(Record(number, value));
        }
    }));
    var durableRate = records / watch.Elapsed.TotalSeconds;
    Console.Write($"{callers} callers, {records} records: {durableRate:N0}/s durable, ");
    await spool.DrainAsync();
    Samples.Record($"{callers} stored", records / watch.Elapsed.TotalSeconds);
    Samples.Record($"{callers} durable", durableRate);
    Samples.Record($"{callers} peak", Process.GetCurrentProcess().PeakWorkingSet64 >> 20);
    Console.WriteLine($"{records / watch.Elapsed.TotalSeconds:N0}/s stored, "
        + $"{Environment.CpuUsage.TotalTime.TotalSeconds:N1} s of CPU, peak RSS {Process.GetCurrentProcess().PeakWorkingSet64 >> 20} MiB");
}

async Task<int> VerifyAsync()
{
    var (seen, last, expected, wrong) = (new int[records], new Dictionary<object, int>(), new byte[1024], 0);
    await foreach (var record in client.ConsumeAsync(new ConsumeOptions { Topic = topic, UntilEnd = true }))
    {
        var value = record.Value.GetValueOrDefault().Span;
        var number = BitConverter.ToInt32(value);
        Record(number, expected);
        wrong += number > last.GetValueOrDefault(record.Partition, -1) && value.SequenceEqual(expected) ? 0 : 1;
        last[record.Partition] = number;
        seen[number]++;
    }

    var (missing, repeated) = (seen.Count(times => times == 0), seen.Count(times => times > 1));
    Console.WriteLine($"{seen.Sum()} records in {last.Count} partitions: {missing} missing, {repeated} repeated, {wrong} out of order or altered");
    return missing + repeated + wrong == 0 ? 0 : 1;
}

// Every other record has a key.
ProducerRecord Record(int number, byte[] value)
{
    Array.Fill(value, (byte)number);
    BitConverter.TryWriteBytes(value, number);
    var record = new ProducerRecord(topic, value);
    return number % 2 == 0 ? record : record with { Key = value.AsMemory(0, 1) };
}
