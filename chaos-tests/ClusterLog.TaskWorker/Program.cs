using System.Globalization;
using System.Text;
using ClusterLog.Client;
using ClusterLog.TaskWorker;

if (args is ["pipeline", var brokers, var rate])
{
    await Pipeline.RunAsync(brokers, int.Parse(rate, CultureInfo.InvariantCulture));
    return 1;
}

if (args is ["relay", var site, var prefix])
{
    await Relay.RunAsync(site, prefix);
    return 0;
}

if (args.Length != 5)
{
    Console.Error.WriteLine(
        """
        Usage: ClusterLog.TaskWorker BROKERS SUBSCRIPTION FILE HANDLERS MILLISECONDS. Ends when its standard input does.
        A task is a number, and takes so many milliseconds. Those that end with 000 always fail, one in ten of the others at its first
        attempt. Each that is done is a line of the file before it counts as done: what was written is there after kill -9. The line
        has the number, when the task was begun and ended by the machine's monotonic clock, and 1 if that began before it was due.
        Or: ClusterLog.TaskWorker pipeline BROKERS ORDERS_PER_SECOND, the load of the backup scenario.
        Or: ClusterLog.TaskWorker relay BROKERS PREFIX, the native load of the failover scenario.
        """);
    return 2;
}

using var stopping = new CancellationTokenSource();
var waiting = Task.Run(async () =>
{
    await Console.In.ReadToEndAsync();
    await stopping.CancelAsync();
});

var writing = new Lock();
using var file = new FileStream(args[2], FileMode.CreateNew, FileAccess.Write, FileShare.Read, bufferSize: 0);
await using var client = new ClusterLogClient(new ClusterLogClientOptions { Bootstrap = args[0].Split(',') });
var duration = TimeSpan.FromMilliseconds(int.Parse(args[4], CultureInfo.InvariantCulture));
var options = new WorkerOptions { Workers = int.Parse(args[3], CultureInfo.InvariantCulture) };
await client.WorkAsync(
    args[1],
    async (task, cancellationToken) =>
    {
        var began = TimeProvider.System.GetTimestamp();
        var early = task.Record.DeliverAt > TimeProvider.System.GetUtcNow() ? 1 : 0;
        var number = int.Parse(task.Record.Value!.Value.Span, CultureInfo.InvariantCulture);
        if (number % 1000 == 0 || (number % 10 == 3 && task.Failures == 0))
        {
            throw new InvalidOperationException($"task {number}");
        }

        if (duration > TimeSpan.Zero)
        {
            await Task.Delay(duration, TimeProvider.System, cancellationToken);
        }

        lock (writing)
        {
            file.Write(Encoding.UTF8.GetBytes($"{number} {began} {TimeProvider.System.GetTimestamp()} {early}\n"));
        }
    },
    options,
    stopping.Token);
await waiting;
return 0;
