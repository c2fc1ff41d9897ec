using ClusterLog.Broker.Controllers.Auditing;
using ClusterLog.Broker.Foundation.Options;
using ClusterLog.Broker.Foundation.Telemetry;
using Microsoft.Extensions.Logging;

namespace ClusterLog.Broker.Hosting;

internal static class AuditSetup
{
    public static AuditBuffer[] NewBuffers(BrokerOptions options, BrokerMetrics metrics, TimeProvider time, ILoggerFactory loggers) =>
    [
        .. Enum.GetValues<AuditCategory>().Select(category =>
        {
            var name = category.ToString().ToLowerInvariant();
            return new AuditBuffer(category, options, count => metrics.AuditDropped(name, count), time, loggers.CreateLogger(LogCategories.Audit));
        }),
    ];
}
