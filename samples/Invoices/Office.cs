using System.Collections.Concurrent;
using ClusterLog.Client;

namespace Invoices;

/// <summary>Four workers with five handlers each, which take a fifth of a second for an invoice: 100 a second in all.</summary>
internal sealed class Office(IReadOnlyList<string> bootstrap)
{
    public const string Subscription = "write-invoices";

    // By number: an invoice whose worker crashed before its ack comes again, and to write it twice does no harm.
    private readonly ConcurrentDictionary<int, bool> _written = new();
    private readonly ConcurrentDictionary<int, bool> _crashedAt = new();

    /// <summary>Until it does, every 200th invoice fails, however often it is tried.</summary>
    public bool KnowsForeignTaxes { get; set; }

    public int Written => _written.Count;

    public int Crashes => _crashedAt.Count;

    /// <summary>Starts the workers, which go on until the token is cancelled.</summary>
    public Task[] Open(CancellationToken closing) => [.. Enumerable.Range(0, 4).Select(_ => WorkAsync(closing))];

    /// <summary>Stands for a process that is started again whenever it has crashed.</summary>
    private async Task WorkAsync(CancellationToken closing)
    {
        while (!closing.IsCancellationRequested)
        {
            await using var client = new ClusterLogClient(new ClusterLogClientOptions { Bootstrap = bootstrap });
            var crash = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            var options = new WorkerOptions { Workers = 5, StopTimeout = TimeSpan.Zero };
            var working = client.WorkAsync(Subscription, (task, token) => WriteAsync(task, crash, token), options, closing);
            if (await Task.WhenAny(working, crash.Task) == working)
            {
                await working;
                return;
            }

            // The connections are gone without a word. What it had comes to others when the leases run out.
            await client.DisposeAsync();
            await working.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private async Task WriteAsync(LeasedRecord task, TaskCompletionSource crash, CancellationToken cancellationToken)
    {
        var number = BitConverter.ToInt32(task.Record.Value!.Value.Span);
        if (number % 500 == 50 && _crashedAt.TryAdd(number, true))
        {
            crash.TrySetResult();
        }

        if (number % 200 == 0 && !KnowsForeignTaxes)
        {
            throw new InvalidOperationException("There is no tax rate for Atlantis.");
        }

        await Task.Delay(TimeSpan.FromMilliseconds(200), TimeProvider.System, cancellationToken);
        _written[number] = true;
    }
}
