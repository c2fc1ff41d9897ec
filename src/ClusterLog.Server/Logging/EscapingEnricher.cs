using ClusterLog.Protocol.Text;
using ClusterLog.Storage.Foundation;
using Serilog.Core;
using Serilog.Events;

namespace ClusterLog.Server.Logging;

/// <summary>Escapes control characters in text logs, so that user text cannot forge a line or control a terminal.</summary>
internal sealed class EscapingEnricher : ILogEventEnricher
{
    /// <summary>The property that holds the escaped exception. Its lines are indented, so none can pass for a log entry.</summary>
    public const string ExceptionProperty = "EscapedException";

    public void Enrich(LogEvent logEvent, ILogEventPropertyFactory propertyFactory)
    {
        foreach (var (name, value) in logEvent.Properties.ToArray())
        {
            logEvent.AddOrUpdateProperty(new LogEventProperty(name, Escape(value)));
        }

        if (logEvent.Exception is { } exception)
        {
            // Corrupt data is not a bug, so the exception's type and stack trace would only distract.
            var text = PrintableText.EscapeIndented(
                exception is CorruptLogException ? exception.Message : exception.ToString());
            logEvent.AddOrUpdateProperty(new LogEventProperty(ExceptionProperty, new ScalarValue(text)));
        }
    }

    private static LogEventPropertyValue Escape(LogEventPropertyValue value) => value switch
    {
        ScalarValue { Value: string text } => new ScalarValue(PrintableText.Escape(text)),
        SequenceValue sequence => new SequenceValue(sequence.Elements.Select(Escape)),
        _ => value,
    };
}
