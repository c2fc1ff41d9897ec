using ClusterLog.Protocol.Text;
using Microsoft.Extensions.Logging;

namespace ClusterLog.Amqp.Consuming;

/// <summary>Logs why a queue's dead letters are not forwarded, at most once a minute.</summary>
internal sealed partial class DeadLetterWarning(string virtualHost, string queue, TimeProvider time, ILogger logger)
{
    private static readonly TimeSpan Interval = TimeSpan.FromMinutes(1);

    private long? _loggedAt;

    public void Report(string reason)
    {
        if (_loggedAt is { } at && time.GetElapsedTime(at) < Interval)
        {
            return;
        }

        _loggedAt = time.GetTimestamp();
        Log(logger, PrintableText.Escape(queue), PrintableText.Escape(virtualHost), PrintableText.Escape(reason));
    }

    [LoggerMessage(
        9102,
        LogLevel.Warning,
        "Dead letters of AMQP queue '{Queue}' in vhost '{VirtualHost}' cannot be forwarded. "
            + "They are kept and retried. {Reason}")]
    private static partial void Log(ILogger logger, string queue, string virtualHost, string reason);
}
