using System.Diagnostics;
using ClusterLog.Chaos.Runs;

namespace ClusterLog.Chaos.Brokers;

/// <summary>
/// One broker and its process. Several faults may hold it down or still at a time: it runs again when the last lets go. If it
/// ends by itself it is started again, as by systemd. Thread safe.
/// </summary>
internal sealed class Broker : IAsyncDisposable
{
    private const string Isolate = "recover --isolate";

    /// <summary>How long a graceful stop may take, which the broker bounds at 30 s itself.</summary>
    private static readonly TimeSpan StopMax = TimeSpan.FromSeconds(40);

    private static readonly TimeSpan RestartAfter = TimeSpan.FromSeconds(1);

    private readonly SemaphoreSlim _gate = new(1);
    private readonly RunClock _clock;
    private readonly TimeProvider _time;
    private readonly Action<BrokerExit> _onExit;
    private readonly string _wayIn;
    private Process? _process;
    private Task _watching = Task.CompletedTask;
    private int _holdsDown = 1;
    private int _holdsStill;
    private volatile bool _needsIsolating;

    /// <param name="place">Where it is.</param>
    /// <param name="wayIn">How it finds the others: <c>Cluster=…</c> or <c>Join=…</c>.</param>
    /// <param name="onExit">Told when it ended by itself.</param>
    public Broker(BrokerPlace place, string wayIn, ClusterSettings settings, RunClock clock, TimeProvider time, Action<BrokerExit> onExit)
    {
        (Place, _wayIn, Settings, _clock, _time, _onExit) = (place, wayIn, settings, clock, time, onExit);
        Disk = new BrokerControl(place.DiskControl);
        Clock = new BrokerControl(place.ClockControl);
    }

    public BrokerPlace Place { get; }

    /// <summary>For its next start.</summary>
    public ClusterSettings Settings { get; set; }

    /// <summary>Of the last process that was stopped or killed on purpose.</summary>
    public int LastExitCode { get; private set; }

    public int Id => Place.Id;

    public int? ProcessId => _process?.Id;

    /// <summary>Its disk, to be made worse.</summary>
    public BrokerControl Disk { get; }

    /// <summary>The number of days by which its wall clock is wrong.</summary>
    public BrokerControl Clock { get; }

    /// <summary>Starts it for the first time.</summary>
    public Task StartAsync() => ChangeAsync(() => _holdsDown--);

    /// <summary>Has it down, by kill -9 or in order, until the result is disposed.</summary>
    public async Task<IAsyncDisposable> TakeDownAsync(bool inOrder)
    {
        await ChangeAsync(() => _holdsDown++, inOrder);
        return new Hold(() => ChangeAsync(() => _holdsDown--));
    }

    /// <summary>Takes the processor from it until the result is disposed. One that is started meanwhile runs.</summary>
    public async Task<IAsyncDisposable> HoldStillAsync()
    {
        await ChangeAsync(() => _holdsStill++);
        return new Hold(() => ChangeAsync(() => _holdsStill--));
    }

    /// <summary>Kills it for good.</summary>
    public async ValueTask DisposeAsync()
    {
        await ChangeAsync(() => _holdsDown++);
        await _watching;
    }

    private async Task ChangeAsync(Action change, bool inOrder = false)
    {
        await _gate.WaitAsync();
        try
        {
            var wasStill = _holdsStill > 0;
            change();
            if (_holdsDown > 0)
            {
                await EndAsync(inOrder);
            }
            else if (_process is null)
            {
                await BeginAsync();
            }
            else if (wasStill != _holdsStill > 0)
            {
                (wasStill ? (Action<Process>)Signals.Resume : Signals.Halt)(_process);
            }
        }
        finally
        {
            _gate.Release();
        }
    }

    private async Task BeginAsync()
    {
        if (_needsIsolating)
        {
            // If this fails, the broker refuses to start again, and the cluster does not recover.
            _needsIsolating = false;
            using var isolating = await LaunchAsync(Isolate);
            await isolating.WaitForExitAsync();
        }

        var process = await LaunchAsync("run");
        _process = process;
        _watching = Task.WhenAll(_watching, WatchAsync(process));
    }

    private Task<Process> LaunchAsync(string verb) => ChildStarter.StartAsync(
        Place.Log,
        BrokerCommand.Environment(Place, Settings.Seed),
        BrokerCommand.Arguments(verb, Place, _wayIn, Settings));

    private async Task EndAsync(bool inOrder)
    {
        if (_process is not { } process)
        {
            return;
        }

        _process = null;
        if (inOrder)
        {
            Signals.AskToEnd(process);
            using var patience = new CancellationTokenSource(StopMax, _time);
            try
            {
                await process.WaitForExitAsync(patience.Token);
            }
            catch (OperationCanceledException)
            {
                // One that stands still cannot end in order.
            }
        }

        process.Kill();
        await process.WaitForExitAsync();
        LastExitCode = process.ExitCode;
    }

    private async Task WatchAsync(Process process)
    {
        await process.WaitForExitAsync();
        if (!ReferenceEquals(_process, process))
        {
            return;
        }

        var lastWords = LastWords();
        _needsIsolating = Settings.IsolatesDamage && lastWords.EndsWith($"{Isolate}'.", StringComparison.Ordinal);
        _onExit(new BrokerExit(Id, _clock.Now, process.ExitCode, lastWords));
        await Task.Delay(RestartAfter, _time);
        await ChangeAsync(() => _process = ReferenceEquals(_process, process) ? null : _process);
    }

    private string LastWords()
    {
        using var log = new FileStream(Place.Log, FileMode.Open, FileAccess.Read, FileShare.ReadWrite);
        log.Seek(-Math.Min(log.Length, 2000), SeekOrigin.End);
        var lines = new StreamReader(log).ReadToEnd().TrimEnd().Split('\n');
        return string.Join('\n', lines.TakeLast(3));
    }

    private sealed class Hold(Func<Task> end) : IAsyncDisposable
    {
        private Func<Task>? _end = end;

        public async ValueTask DisposeAsync()
        {
            if (Interlocked.Exchange(ref _end, null) is { } last)
            {
                await last();
            }
        }
    }
}
