using ClusterLog.Protocol.Text;

namespace ClusterLog.Server.Hosting;

/// <summary>Says at intervals what a slow start waits for, until it is disposed. A quick start says nothing.</summary>
internal sealed class StartProgress : IAsyncDisposable
{
    public const string Prefix = "Still starting after ";

    public static readonly TimeSpan Interval = TimeSpan.FromSeconds(10);

    private readonly TextWriter _writer;
    private readonly TimeProvider _time;
    private readonly long _startedAt;
    private readonly ITimer _timer;

    public StartProgress(TextWriter writer, TimeProvider time)
    {
        _writer = writer;
        _time = time;
        _startedAt = time.GetTimestamp();
        _timer = time.CreateTimer(_ => Report(), null, Interval, Interval);
    }

    /// <summary>Describes what the start waits for now. Called on a timer's thread.</summary>
    public Func<string> Awaited { get; set; } = static () => "opening the data directories and the ports";

    /// <summary>Nothing is written after it completes. Safe to call twice.</summary>
    public ValueTask DisposeAsync() => _timer.DisposeAsync();

    /// <summary>Ends the reports: a stop was asked for, and has to wait until the brokers have opened.</summary>
    public async Task ReportStopAsync()
    {
        await DisposeAsync();
        await _writer.WriteLineAsync("Stopping as soon as the data directories are open.");
    }

    private void Report()
    {
        var seconds = (int)_time.GetElapsedTime(_startedAt).TotalSeconds;
        _writer.WriteLine($"{Prefix}{seconds} s: {PrintableText.Escape(Awaited())}.");
    }
}
