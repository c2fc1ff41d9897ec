using ClusterLog.Broker.Foundation;
using ClusterLog.Broker.Hosting;
using ClusterLog.Broker.Hosting.Options;
using ClusterLog.Broker.Hosting.Sockets;
using ClusterLog.Server.Logging;
using Microsoft.Extensions.Logging;

namespace ClusterLog.Server.Hosting;

/// <summary>
/// The life of a process: starts its brokers, says when they are ready, waits for a signal or a failure, stops them.
/// </summary>
internal sealed class BrokerRunner
{
    private readonly IReadOnlyList<BrokerOptions> _options;
    private readonly ServerLogging _logs;
    private readonly StopSignals _signals;
    private readonly ServerConsole _console;
    private readonly TimeProvider _time;
    private readonly List<RestartingBroker> _brokers = [];
    private readonly TaskCompletionSource _unprepared = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public BrokerRunner(
        IReadOnlyList<BrokerOptions> options, ServerLogging logs, StopSignals signals, ServerConsole console)
    {
        _options = options;
        _logs = logs;
        _signals = signals;
        _console = console;
        _time = console.Time;
        Logger = logs.Factory.CreateLogger<BrokerRunner>();
    }

    public ILogger Logger { get; }

    /// <summary>Runs before the brokers are announced as ready. False stops them instead.</summary>
    public Func<CancellationToken, Task<bool>>? Prepare { get; init; }

    /// <summary>Whether a slow start says on standard error what it waits for.</summary>
    public bool ReportsProgress { get; init; }

    private TimeSpan StopTimeout => _options.Max(options => options.ShutdownTimeout);

    /// <param name="ready">Called once, when every group of every broker has a leader.</param>
    /// <param name="workload">Starts after that, and is cancelled before the brokers stop.</param>
    /// <returns>An <see cref="ExitCode"/>.</returns>
    public async Task<int> RunAsync(Action ready, Func<CancellationToken, Task>? workload = null)
    {
        Logger.Starting(BrokerVersion.Text, Environment.ProcessId);
        await using var progress = new StartProgress(ReportsProgress ? _console.Error : TextWriter.Null, _time);
        var starting = StartAsync();
        if (await Task.WhenAny(starting, _signals.Asked) != starting)
        {
            await progress.ReportStopAsync();
        }

        if (!await starting)
        {
            await progress.DisposeAsync();
            await StopAsync();
            return ExitCode.Failed;
        }

        using var ending = new CancellationTokenSource();
        var announcing = AnnounceAsync(progress, ready, workload, ending.Token);
        var failures = _brokers.Select(broker => broker.Failure).ToList();
        await Task.WhenAny([_signals.Asked, _unprepared.Task, .. failures]);
        await ending.CancelAsync();
        await announcing;
        await progress.DisposeAsync();
        var hasFailed = await ReportAsync(failures) || _unprepared.Task.IsCompleted;
        if (!hasFailed)
        {
            Logger.Stopping(await _signals.Asked, StopTimeout);
        }

        await StopAsync();
        return hasFailed ? ExitCode.Failed : ExitCode.Stopped;
    }

    private async Task<bool> StartAsync()
    {
        DescriptorBudget.Process.Expect(_options.Sum(BrokerDescriptors.ReserveOf));

        // Together: on a busy machine, the first broker would otherwise wait long enough to warn about the last.
        var starts = _options.Select(options => Task.Run(() => StartBrokerAsync(options))).ToList();
        var hasFailed = false;
        foreach (var (options, start) in _options.Zip(starts))
        {
            try
            {
                _brokers.Add(await start);
            }
            catch (Exception error) when (StartFailure.Describe(error, options) is { } reason)
            {
                Logger.StartFailed(options.BrokerId, error);
                if (!hasFailed)
                {
                    await _console.Error.WriteLineAsync(
                        $"clusterlog-server: broker {options.BrokerId} cannot start: {reason}");
                }

                hasFailed = true;
            }
        }

        return !hasFailed;
    }

    private Task<RestartingBroker> StartBrokerAsync(BrokerOptions options)
    {
        var loggers = _options.Count == 1 ? _logs.Factory : _logs.ForBroker(options.BrokerId);
        options.AddHttpServices = _logs.ForHttpRequests(options.BrokerId).AddTo;
        options.ReadRecentLog = () => _logs.Recent.Read(options.BrokerId);
        WebHosting.AddTo(options);
        GatewayHosting.AddTo(options);
        BackupHosting.AddTo(options);
        RedriveHosting.AddTo(options);
        return RestartingBroker.StartAsync(options, loggers, Logger, _time, _console.DiskLayer);
    }

    private async Task AnnounceAsync(
        StartProgress progress,
        Action ready,
        Func<CancellationToken, Task>? workload,
        CancellationToken cancellationToken)
    {
        try
        {
            progress.Awaited = DescribeUnreadyBrokers;
            await Task.WhenAll(_brokers.Select(broker => broker.Ready)).WaitAsync(cancellationToken);
            progress.Awaited = static () => "applying the definition files";
            if (Prepare is not null && !await Prepare(cancellationToken))
            {
                _unprepared.SetResult();
                return;
            }

            await progress.DisposeAsync();
            ready();
            await (workload?.Invoke(cancellationToken) ?? Task.CompletedTask).WaitAsync(_signals.Hurry);
        }
        catch (OperationCanceledException)
        {
            // It stops before it was ready, or a second signal ends the wait for the workload.
        }
    }

    private string DescribeUnreadyBrokers()
    {
        var descriptions = new List<string>();
        foreach (var broker in _brokers.Where(broker => !broker.Ready.IsCompleted))
        {
            var reasons = broker.Host.Health.Reasons.DefaultIfEmpty("waiting for its replicas");
            descriptions.Add($"broker {broker.Host.Options.BrokerId}: {string.Join(", ", reasons)}");
        }

        return string.Join("; ", descriptions);
    }

    /// <summary>Tells why brokers cannot go on; false where none has failed.</summary>
    private async Task<bool> ReportAsync(List<Task<Exception>> failures)
    {
        foreach (var (options, failure) in _options.Zip(failures).Where(pair => pair.Second.IsCompleted))
        {
            var reason = await failure;
            Logger.BrokerCannotGoOn(options.BrokerId, reason);
            await _console.Error.WriteLineAsync(
                $"clusterlog-server: broker {options.BrokerId} failed: {StartFailure.OneLine(reason.Message)}");
        }

        return failures.Exists(failure => failure.IsCompleted);
    }

    private async Task StopAsync()
    {
        using var timeout = new CancellationTokenSource(StopTimeout, _time);
        using var hurry = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, _signals.Hurry);
        var isWholeCluster = _options.Count == _options[0].Cluster.Count;
        await Task.WhenAll(_brokers.Select(broker => broker.StopAsync(!isWholeCluster, hurry.Token)));
        if (hurry.IsCancellationRequested)
        {
            Logger.StopCutShort(timeout.IsCancellationRequested ? "it timed out" : "a second signal was received");
        }

        foreach (var broker in _brokers)
        {
            await broker.DisposeAsync();
        }
    }
}
