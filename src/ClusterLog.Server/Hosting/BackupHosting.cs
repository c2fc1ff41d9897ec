using ClusterLog.Broker.Hosting.Options;
using Microsoft.Extensions.DependencyInjection;

namespace ClusterLog.Server.Hosting;

/// <summary>Adds scheduled backups to a broker. Their assemblies do not load while there is no location.</summary>
internal static class BackupHosting
{
    public static void AddTo(BrokerOptions options)
    {
        if (options.Backup.Location.Length > 0)
        {
            options.AddHttpServices += static services => services.AddHostedService<BackupService>();
        }
    }
}
