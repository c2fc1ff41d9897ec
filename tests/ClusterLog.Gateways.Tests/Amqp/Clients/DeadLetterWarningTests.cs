using ClusterLog.Features.Forwarding;
using ClusterLog.Protocol.Catalog;
using Microsoft.Extensions.Logging;

namespace ClusterLog.Gateways.Tests.Amqp.Clients;

public sealed class DeadLetterWarningTests
{
    [Fact]
    public void Report_Repeatedly_LogsTheQueueAndReasonOnceAMinute()
    {
        var (time, logger) = (new Clock(), new Lines());
        var warning = new LetterWarning(time, logger);
        var route = new DeadLetterRoute("/", "orders\n", "dlx", null);
        warning.Report(route, "The disk of broker 1 is full.");
        time.Seconds = 59;
        warning.Report(route, "The disk of broker 1 is full.");

        var line = Assert.Single(logger.All);
        Assert.StartsWith("4940 Dead letters of AMQP queue 'orders", line, StringComparison.Ordinal);
        Assert.EndsWith("The disk of broker 1 is full.", line, StringComparison.Ordinal);
        Assert.DoesNotContain('\n', line);

        time.Seconds = 60;
        warning.Report(route, "The disk of broker 1 is full.");
        Assert.Equal(2, logger.All.Count);
    }

    private sealed class Clock : TimeProvider
    {
        public long Seconds { get; set; }

        public override long TimestampFrequency => 1;

        public override long GetTimestamp() => Seconds;
    }

    private sealed class Lines : ILogger
    {
        public List<string> All { get; } = [];

        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => null;

        public bool IsEnabled(LogLevel logLevel) => logLevel >= LogLevel.Warning;

        public void Log<TState>(
            LogLevel logLevel,
            EventId eventId,
            TState state,
            Exception? exception,
            Func<TState, Exception?, string> formatter) => All.Add($"{eventId.Id} {formatter(state, exception)}");
    }
}
