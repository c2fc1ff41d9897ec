using ClusterLog.Gateways.Routes;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;

namespace ClusterLog.Amqp.Management;

/// <summary>Adds RabbitMQ's management HTTP API to a broker that has the services of <see cref="AmqpSetup"/>.</summary>
internal static class ManagementSetup
{
    public static void AddServices(IServiceCollection services, Func<IServiceProvider, ManagementOptions> options) =>
        services.AddSingleton(options)
            .AddSingleton<ManagementEndpoint>()
            .AddSingleton<IManagementApi>(static provider => provider.GetRequiredService<ManagementEndpoint>());

    /// <summary>Serves every request of the listener.</summary>
    public static RequestDelegate CreateHandler(IServiceProvider services) =>
        services.GetRequiredService<ManagementEndpoint>().HandleAsync;
}
