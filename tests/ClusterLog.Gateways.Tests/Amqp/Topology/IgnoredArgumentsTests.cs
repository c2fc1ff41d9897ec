using ClusterLog.Amqp.Model;
using ClusterLog.Amqp.Topology;
using ClusterLog.Protocol.Routing;
using Microsoft.Extensions.Logging;
using static ClusterLog.Gateways.Tests.Amqp.Policies.PolicySamples;

namespace ClusterLog.Gateways.Tests.Amqp.Topology;

public sealed class IgnoredArgumentsTests
{
    private readonly Lines _lines = new();
    private readonly IgnoredArguments _ignored;

    public IgnoredArgumentsTests() => _ignored = new(_lines);

    [Fact]
    public void EachKind_Repeatedly_LogsOnlyWhatHasNoEffect_Once()
    {
        var exchange = ExchangeDeclarations.WithArguments(
            new ExchangeDefinition("x", ExchangeTypes.Delayed), TableOf("x-delayed-type=direct hash-header=h"));
        foreach (var name in new[] { "first\n", "second" })
        {
            _ignored.OfQueue(name, QueueOf("x-max-length=1 x-queue-mode=lazy x-max-lenght=1 x-delayed-retry-min=5"));
            _ignored.OfQueue(name, QueueOf("x-consumer-timeout=1"), existing: QueueOf("x-consumer-timeout=2"));
            _ignored.OfExchange(exchange);
            _ignored.OfConsumer(name, TableOf("x-priority=1 x-credit=1"));
            _ignored.OfPolicy(name, ["ha-mode"]);
        }

        Assert.Equal(
            [
                "ha-mode", "hash-header", "x-consumer-timeout", "x-credit", "x-delayed-retry-min", "x-max-lenght",
                "x-queue-mode",
            ],
            _lines.All.Select(static line => line.Split('\'')[1]).Order(StringComparer.Ordinal));
        Assert.DoesNotContain(_lines.All, static line => line.Contains('\n', StringComparison.Ordinal));
    }

    [Fact]
    public void OfConsumer_EverNewNames_StopsAtTheLimitAndSaysSo()
    {
        for (var i = 0; i < 2 * IgnoredArguments.LoggedMax; i++)
        {
            _ignored.OfConsumer("q", TableOf($"name{i}=1"));
        }

        Assert.Equal(IgnoredArguments.LoggedMax + 1, _lines.All.Count);
        Assert.EndsWith("further ones are not logged", _lines.All[^1], StringComparison.Ordinal);
    }

    private static QueueDefinition QueueOf(string arguments) =>
        new QueueDefinition(Durable: true, Exclusive: false, AutoDelete: false).With(TableOf(arguments));

    private sealed class Lines : ILogger<IgnoredArguments>
    {
        public List<string> All { get; } = [];

        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => null;

        public bool IsEnabled(LogLevel logLevel) => true;

        public void Log<TState>(
            LogLevel logLevel,
            EventId eventId,
            TState state,
            Exception? exception,
            Func<TState, Exception?, string> formatter) => All.Add(formatter(state, exception));
    }
}
