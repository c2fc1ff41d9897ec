using ClusterLog.Cli.Connection;
using ClusterLog.Client;

namespace ClusterLog.Cli.Commands;

/// <summary>One run of `subscription consume`: records in, lines out, and acknowledged once they are written.</summary>
internal sealed class SubscriptionConsumeRun(CommandContext context, RecordLayout layout, long recordsMax, bool isEndless)
{
    private const int BatchMax = 1_000;

    // A receive fails if its wait ends while a leader is unavailable, and --follow has to keep retrying. Timers allow about 49 days.
    private static readonly TimeSpan Wait = TimeSpan.FromDays(40);

    /// <summary>Prints until there is nothing more, or until the token fires.</summary>
    public async Task<int> RunAsync(string subscription, WorkerOptions options, CancellationToken cancellationToken)
    {
        var cluster = context.Connect();
        var worker = cluster.OpenWorker(subscription, options);
        try
        {
            using var output = layout.Open(context, cluster);
            await ProcessAsync(worker, output, cancellationToken);
            return ExitCode.Success;
        }
        catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
        {
            return isEndless ? ExitCode.Success : ExitCode.Interrupted;
        }
        finally
        {
            await Closing.DisposeAsync(worker, context.Time);
            await Closing.DisposeAsync(cluster, context.Time);
        }
    }

    private async Task ProcessAsync(IWorker worker, RecordOutput output, CancellationToken cancellationToken)
    {
        for (var left = recordsMax; left > 0;)
        {
            var records = await worker.ReceiveAsync(
                (int)Math.Min(left, BatchMax), isEndless ? Wait : TimeSpan.Zero, cancellationToken);
            if (records.Count == 0 && !isEndless)
            {
                return;
            }

            foreach (var record in records)
            {
                output.Write(record.Record);
            }

            await output.FlushAsync(cancellationToken);

            // They are printed: whoever interrupts now does not want them again.
            await worker.AckAsync(records, CancellationToken.None);
            left -= records.Count;
        }
    }
}
