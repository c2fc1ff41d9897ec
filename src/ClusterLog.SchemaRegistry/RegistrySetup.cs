using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;

namespace ClusterLog.SchemaRegistry;

/// <summary>Adds Confluent's Schema Registry REST API to a broker that has the gateways' shared services.</summary>
internal static class RegistrySetup
{
    public static void AddServices(IServiceCollection services, RegistryOptions options) =>
        services.AddSingleton(options).AddSingleton<RegistryEndpoint>();

    /// <summary>Serves every request of the listener.</summary>
    public static RequestDelegate CreateHandler(IServiceProvider services) =>
        services.GetRequiredService<RegistryEndpoint>().HandleAsync;
}
