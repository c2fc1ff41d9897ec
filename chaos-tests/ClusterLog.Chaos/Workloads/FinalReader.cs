using ClusterLog.Checking.Logs;
using ClusterLog.Client;

namespace ClusterLog.Chaos.Workloads;

/// <summary>Reads all partitions from their starts to their ends, once everything has an outcome: what everything else is held against.</summary>
internal static class FinalReader
{
    private const int Number = 99;
    private const int RecordsPerLineMax = 1000;

    /// <exception cref="ClusterLogException">The log could not be read.</exception>
    public static async Task ReadAsync(RunContext run, CancellationToken cancellationToken)
    {
        await using var client = run.NewClient("final-reader", TimeSpan.FromSeconds(30));
        var records = new List<LogRecord>[run.Settings.Partitions];
        for (var partition = 0; partition < records.Length; partition++)
        {
            records[partition] = new List<LogRecord>(RecordsPerLineMax);
        }

        var started = run.History.Now();
        var options = new ConsumeOptions { Topic = run.RecordsTopic, UntilEnd = true };
        await foreach (var record in client.ConsumeAsync(options, cancellationToken))
        {
            var partition = records[record.Partition.Partition];
            partition.Add(new LogRecord(record.Offset.Value, Payload.Read(record)));
            if (partition.Count == RecordsPerLineMax)
            {
                Write(run, record.Partition.Partition, partition, started);
            }
        }

        for (var partition = 0; partition < records.Length; partition++)
        {
            Write(run, partition, records[partition], started);
        }
    }

    /// <summary>Nothing is ever deleted here, so what the first piece does not begin with 0 is a gap.</summary>
    private static void Write(RunContext run, int partition, List<LogRecord> records, long started)
    {
        var piece = new FinalRead(Number, RunContext.PartitionKey(partition), 0, records);
        run.History.Write(LogHistoryFormat.ToHistory(piece, started, run.History.Now()));
        records.Clear();
    }
}
