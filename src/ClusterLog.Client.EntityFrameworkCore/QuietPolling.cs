using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace ClusterLog.Client.EntityFrameworkCore;

/// <summary>Lowers EF Core's Information messages to Debug while the relay or the inbox's cleaner runs.</summary>
internal sealed class QuietPolling(ILoggerFactory inner) : ILoggerFactory
{
    private static readonly AsyncLocal<bool> IsPolling = new();

    /// <summary>Holds until the calling async method returns.</summary>
    public static void Begin() => IsPolling.Value = true;

    public static void Configure(IServiceProvider services, DbContextOptionsBuilder options)
    {
        var core = options.Options.FindExtension<CoreOptionsExtension>();
        var loggers = core?.LoggerFactory ?? services.GetService<ILoggerFactory>();

        // EF Core refuses a logger factory beside an internal service provider.
        if (loggers is not (null or QuietPolling) && core?.InternalServiceProvider is null)
        {
            options.UseLoggerFactory(new QuietPolling(loggers));
        }
    }

    public ILogger CreateLogger(string categoryName) => new Logger(inner.CreateLogger(categoryName));

    public void AddProvider(ILoggerProvider provider) => inner.AddProvider(provider);

    public void Dispose()
    {
        // The application owns the inner factory.
    }

    private sealed class Logger(ILogger inner) : ILogger
    {
        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => inner.BeginScope(state);

        // EF Core caches a "no", which would also silence the next user of a pooled context.
        public bool IsEnabled(LogLevel logLevel) => inner.IsEnabled(logLevel);

        public void Log<T>(
            LogLevel logLevel, EventId eventId, T state, Exception? exception, Func<T, Exception?, string> formatter)
        {
            var level = logLevel == LogLevel.Information && IsPolling.Value ? LogLevel.Debug : logLevel;
            inner.Log(level, eventId, state, exception, formatter);
        }
    }
}
