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

if (args.Length != 4)
{
    Console.Error.WriteLine(
        """
        Usage: ClusterLog.TaskWorker BROKERS SUBSCRIPTION FILE HANDLERS. Ends when its standard input does.
        A task is a number. Those that end with 000 always fail, and one in ten of the others fails its first attempt.
        A task is written to the file before it is acknowledged, so the file is complete after kill -9.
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
var options = new WorkerOptions { Workers = int.Parse(args[3], CultureInfo.InvariantCulture) };
await client.WorkAsync(
    args[1],
    (task, _) =>
    {
        var number = int.Parse(task.Record.Value!.Value.Span, CultureInfo.InvariantCulture);
        if (number % 1000 == 0 || (number % 10 == 3 && task.Failures == 0))
        {
            throw new InvalidOperationException($"task {number}");
        }

        lock (writing)
        {
            file.Write(Encoding.UTF8.GetBytes($"{number}\n"));
        }

        return Task.CompletedTask;
    },
    options,
    stopping.Token);
await waiting;
return 0;
