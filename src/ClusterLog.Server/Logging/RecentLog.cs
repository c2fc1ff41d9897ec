using ClusterLog.Broker.Foundation.Telemetry;
using Serilog.Core;
using Serilog.Events;

namespace ClusterLog.Server.Logging;

/// <summary>Keeps the latest log lines in memory, for support bundles. Thread safe.</summary>
/// <param name="lengthMax">Beyond this many characters, the oldest lines are dropped.</param>
internal sealed class RecentLog(int lengthMax = 512 << 10) : ILogEventSink
{
    private readonly Lock _gate = new();
    private readonly Queue<(int? Broker, string Text)> _lines = new();
    private int _length;

    public void Emit(LogEvent logEvent)
    {
        // Debug events quote requests. The audit trail has its own access rule.
        var category = logEvent.Properties.GetValueOrDefault(Constants.SourceContextPropertyName) as ScalarValue;
        if (logEvent.Level < LogEventLevel.Information || category?.Value is LogCategories.Audit)
        {
            return;
        }

        var broker = (logEvent.Properties.GetValueOrDefault("BrokerId") as ScalarValue)?.Value as int?;
        var text = RedactedLine.Of(logEvent);
        lock (_gate)
        {
            _lines.Enqueue((broker, text));
            _length += text.Length;
            while (_length > lengthMax)
            {
                _length -= _lines.Dequeue().Text.Length;
            }
        }
    }

    /// <summary>The lines of one broker, and those of the process that it may share with others.</summary>
    public string Read(int broker)
    {
        lock (_gate)
        {
            var own = _lines.Where(line => line.Broker is null || line.Broker == broker);
            return string.Concat(own.Select(static line => line.Text));
        }
    }
}
