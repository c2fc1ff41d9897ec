using ClusterLog.Protocol.Catalog;
using ClusterLog.Protocol.Text;
using Microsoft.Extensions.Logging;

namespace ClusterLog.Features.Forwarding;

/// <summary>Logs why one buffer's letters are not forwarded, at most once a minute.</summary>
internal sealed class LetterWarning(TimeProvider time, ILogger logger)
{
    private static readonly TimeSpan Interval = TimeSpan.FromMinutes(1);

    private long? _loggedAt;

    public void Report(DeadLetterRoute route, string reason)
    {
        if (_loggedAt is { } at && time.GetElapsedTime(at) < Interval)
        {
            return;
        }

        _loggedAt = time.GetTimestamp();
        logger.LettersNotForwarded(
            PrintableText.Escape(route.Queue), PrintableText.Escape(route.VirtualHost), PrintableText.Escape(reason));
    }
}
