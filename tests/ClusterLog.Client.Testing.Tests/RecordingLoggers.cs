using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;

namespace ClusterLog.Client.Testing.Tests;

/// <summary>Keeps what is logged.</summary>
internal sealed class RecordingLoggers : ILoggerFactory, ILogger
{
    private readonly TaskCompletionSource _hasWarning = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public ConcurrentQueue<string> Messages { get; } = [];

    public ConcurrentQueue<LogLevel> Levels { get; } = [];

    /// <summary>The messages of warnings and worse.</summary>
    public ConcurrentQueue<string> Warnings { get; } = [];

    /// <summary>Completes once there is a warning.</summary>
    public Task WaitForWarningAsync(CancellationToken cancellationToken) => _hasWarning.Task.WaitAsync(cancellationToken);

    public ILogger CreateLogger(string categoryName) => this;

    public void AddProvider(ILoggerProvider provider) => throw new NotSupportedException();

    public IDisposable? BeginScope<TState>(TState state)
        where TState : notnull => null;

    public bool IsEnabled(LogLevel logLevel) => true;

    public void Log<TState>(
        LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter)
    {
        // As a real logger does.
        _ = exception?.ToString();
        var message = formatter(state, exception);
        Messages.Enqueue(message);
        Levels.Enqueue(logLevel);
        if (logLevel >= LogLevel.Warning)
        {
            Warnings.Enqueue(message);
            _hasWarning.TrySetResult();
        }
    }

    public void Dispose()
    {
    }
}
