using ClusterLog.Gateways.Jobs;
using ClusterLog.Gateways.Messages;
using ClusterLog.Gateways.Push;
using ClusterLog.Gateways.Sessions;
using ClusterLog.Protocol.Push;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;

namespace ClusterLog.Gateways;

/// <summary>Adds what the AMQP and AWS gateways and push subscriptions share. The host must provide an <see cref="ILocalBroker"/>.</summary>
internal static class GatewaySetup
{
    public static void AddServices(
        IServiceCollection services, GatewayOptions options, string pushDestinations, string pushCaFile)
    {
        services.TryAddSingleton(TimeProvider.System);
        services.AddSingleton(options).AddSingleton<Callers>().AddSingleton<PubSubNames>();
        services.AddHostedService(static provider => provider.GetRequiredService<Callers>());
        services.AddHostedService<JobRunner>();
        services.AddSingleton(new PushDestinations(DestinationList.Parse(pushDestinations)!, pushCaFile));
        if (pushDestinations.Length > 0)
        {
            services.AddSingleton<IBackgroundJob, PushJob>();
        }
    }
}
