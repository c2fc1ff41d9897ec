using System.Globalization;
using ClusterLog.Broker.Foundation.Telemetry;
using ClusterLog.Server.Configuration;
using Microsoft.Extensions.Logging;
using Serilog;
using Serilog.Events;
using Serilog.Extensions.Logging;
using Serilog.Formatting.Json;
using Serilog.Sinks.SystemConsole.Themes;

namespace ClusterLog.Server.Logging;

/// <summary>Log lines to standard output, by Serilog. The code that logs sees ILogger only.</summary>
internal sealed class ServerLogging : IDisposable
{
    private const string Template =
        "{Timestamp:yyyy-MM-ddTHH:mm:ss.fffzzz} {Level:u3} {SourceContext} {Message:lj}{NewLine}"
        + "{" + EscapingEnricher.ExceptionProperty + ":l}";

    private readonly Serilog.Core.Logger _logger;

    /// <param name="output">The queue behind <see cref="Console.Out"/>.</param>
    /// <param name="quietCategory">A category that is logged from Error on; null: none.</param>
    public ServerLogging(OutputQueue output, LogLevel level, LogFormat format, string? quietCategory = null)
    {
        var least = LevelConvert.ToSerilogLevel(level);
        var framework = least > LogEventLevel.Warning ? least : LogEventLevel.Warning;
        var configuration = new LoggerConfiguration()
            .MinimumLevel.Is(least)
            // A browser's token from before a restart is routine, but would be logged as an error.
            .MinimumLevel.Override("Microsoft.AspNetCore.Antiforgery", LogEventLevel.Fatal)
            .MinimumLevel.Override("Microsoft", framework)
            .MinimumLevel.Override("System", framework)

            // That the listeners cannot start is said in one line, in our words; this one has a stack trace.
            .MinimumLevel.Override("Microsoft.Extensions.Hosting.Internal.Host", LogEventLevel.Fatal);
        if (quietCategory is not null)
        {
            configuration.MinimumLevel.Override(quietCategory, LogEventLevel.Error);
        }

        if (level == LogLevel.None)
        {
            configuration.Filter.ByExcluding(_ => true);
        }

        configuration.Filter.ByIncludingOnly(entry => IsImportant(entry) || output.AdmitRoutine());
        configuration.WriteTo.Sink(Recent);

        // The default theme of Windows writes a line in several parts, which the queue could drop separately.
        _logger = (format == LogFormat.Json
            ? configuration.WriteTo.Console(new JsonFormatter(renderMessage: true))
            : configuration.Enrich.With<EscapingEnricher>().WriteTo.Console(
                outputTemplate: Template,
                formatProvider: CultureInfo.InvariantCulture,
                theme: AnsiConsoleTheme.Literate)).CreateLogger();
        Factory = new SerilogLoggerFactory(_logger);
        var logger = Factory.CreateLogger<ServerLogging>();
        output.ReportDropped = lines => logger.LogLinesDropped(lines);
    }

    public ILoggerFactory Factory { get; }

    public RecentLog Recent { get; } = new();

    /// <summary>A factory whose messages say which broker they are about, for several in one process.</summary>
    public ILoggerFactory ForBroker(int brokerId) =>
        new SerilogLoggerFactory(_logger.ForContext("BrokerId", brokerId));

    public HttpRequestLogging ForHttpRequests(int brokerId) => new(_logger.ForContext("BrokerId", brokerId));

    public void Dispose()
    {
        Factory.Dispose();
        _logger.Dispose();
    }

    /// <summary>The log is the only record of audit events that their topic cannot take.</summary>
    internal static bool IsImportant(LogEvent entry) =>
        entry.Level >= LogEventLevel.Error
        || entry.Properties.GetValueOrDefault(Serilog.Core.Constants.SourceContextPropertyName)
            is ScalarValue { Value: LogCategories.Audit };
}
