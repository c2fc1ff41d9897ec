using ClusterLog.Broker.Foundation.Telemetry;
using ClusterLog.Server.Logging;
using Microsoft.Extensions.Logging;
using Serilog;
using Serilog.Extensions.Logging;

namespace ClusterLog.Server.Tests;

public sealed class RecentLogTests
{
    private const int StorageEvent = 3002;
    private const int SchemaEvent = 5450;

    private readonly RecentLog _recent = new(lengthMax: 1000);

    [Theory]
    [InlineData(SchemaEvent)]
    [InlineData(0)]
    public void Read_EventThatCanQuoteARecord_KeepsOnlyNamesAndNumbers(int id)
    {
        Write(id, "card 4111 is invalid", error: new FormatException("card 4111"));

        Assert.EndsWith(
            $"Warning Test[{id}] pay/0 at 7: [omitted]\n  System.FormatException: [omitted]\n",
            _recent.Read(1),
            StringComparison.Ordinal);
    }

    [Fact]
    public void Read_StorageEvent_KeepsItsReasonWithoutSecretsOrControlCharacters()
    {
        Write(StorageEvent, "https://ann:hunter2@store\nforged", error: new IOException("disk gone"));

        Assert.EndsWith(
            "pay/0 at 7: https://***@store\\nforged\n  System.IO.IOException: disk gone\n",
            _recent.Read(1),
            StringComparison.Ordinal);
    }

    [Fact]
    public void Read_AuditDebugAndOtherBrokersEvents_AreLeftOut()
    {
        Write(StorageEvent, "audit", category: LogCategories.Audit);
        Write(StorageEvent, "debug", level: LogLevel.Debug);
        Write(StorageEvent, "second", broker: 2);

        Assert.Empty(_recent.Read(1));
        Assert.EndsWith("second\n", _recent.Read(2), StringComparison.Ordinal);
    }

    [Fact]
    public void Read_BeyondTheLimit_HasTheLatestLines()
    {
        for (var line = 0; line < 100; line++)
        {
            Write(StorageEvent, $"line {line}");
        }

        Assert.InRange(_recent.Read(1).Length, 900, 1000);
        Assert.EndsWith("line 99\n", _recent.Read(1), StringComparison.Ordinal);
    }

    private void Write(
        int id,
        string reason,
        Exception? error = null,
        string category = "Test",
        LogLevel level = LogLevel.Warning,
        int broker = 1)
    {
        using var serilog = new LoggerConfiguration().MinimumLevel.Debug().WriteTo.Sink(_recent).CreateLogger();
        using var factory = new SerilogLoggerFactory(serilog.ForContext("BrokerId", broker));
        var write = LoggerMessage.Define<string, int, string>(level, id, "{Partition} at {Offset}: {Reason}");
        write(factory.CreateLogger(category), "pay/0", 7, reason, error);
    }
}
