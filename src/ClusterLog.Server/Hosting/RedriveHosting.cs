using ClusterLog.Broker.Hosting.Options;
using ClusterLog.Gateways.Jobs;

namespace ClusterLog.Server.Hosting;

/// <summary>Lets a broker run redrive jobs. Only the lambda names the engine, so it loads with the first job.</summary>
internal static class RedriveHosting
{
    public static void AddTo(BrokerOptions options) => options.RunRedrive = static run => RedriveJobs.RunAsync(run);
}
