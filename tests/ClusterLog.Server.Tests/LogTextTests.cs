using ClusterLog.Server.Logging;
using ClusterLog.Storage.Foundation;
using Microsoft.AspNetCore.Http;
using Serilog.Events;

namespace ClusterLog.Server.Tests;

public sealed class LogTextTests
{
    [Fact]
    public async Task RequestLog_Cancellation_Is499OnlyIfTheClientDisconnected()
    {
        var context = new DefaultHttpContext();
        RequestDelegate cancelled = static _ => throw new TaskCanceledException();
        await Assert.ThrowsAsync<TaskCanceledException>(() => HttpRequestLogging.MarkAbortedAsync(context, cancelled));

        context.RequestAborted = new(canceled: true);
        await HttpRequestLogging.MarkAbortedAsync(context, cancelled);

        Assert.Equal(499, context.Response.StatusCode);
    }

    [Theory]
    [InlineData("segments/4/1.log", ": segments/4/1.log")]
    [InlineData("wal/1.wal", " of the partition in segments/4: wal/1.wal")]
    public void Enrich_Corruption_NamesThePlaceOnceAndNoType(string file, string place)
    {
        var error = new CorruptLogException(new(4), file, 9, "a", "b");
        var entry = new LogEvent(default, LogEventLevel.Error, error, MessageTemplate.Empty, []);

        new EscapingEnricher().Enrich(entry, propertyFactory: null!);

        Assert.Equal(
            new ScalarValue($"  Corrupt data{place} at byte 9: expected a, found b.\n"),
            entry.Properties[EscapingEnricher.ExceptionProperty]);
    }
}
