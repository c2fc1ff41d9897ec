using ClusterLog.Protocol.Text;
using Microsoft.Extensions.Logging;

namespace ClusterLog.Cli.Connection;

/// <summary>Without --verbose: prints only the client's warnings about outages, so that no command waits silently.</summary>
internal sealed class OutageLoggerFactory(TextWriter target) : ILoggerFactory, ILogger
{
    private readonly TextWriter _target = TextWriter.Synchronized(target);

    public ILogger CreateLogger(string categoryName) => this;

    public void AddProvider(ILoggerProvider provider) => throw new NotSupportedException("The command line logs to standard error only.");

    public IDisposable? BeginScope<TState>(TState state)
        where TState : notnull => null;

    public bool IsEnabled(LogLevel logLevel) => logLevel == LogLevel.Warning;

    public void Log<TState>(LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter)
    {
        if (eventId.Name is "LeaderUnavailable" or "SpoolRetrying")
        {
            _target.WriteLine($"warning: {PrintableText.Escape(formatter(state, exception))}");
        }
    }

    public void Dispose()
    {
    }
}
