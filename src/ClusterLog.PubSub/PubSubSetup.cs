using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;

namespace ClusterLog.PubSub;

/// <summary>Adds the Google Pub/Sub gateway to a broker that has the gateways' shared services.</summary>
internal static class PubSubSetup
{
    /// <summary>The host must provide an <see cref="Calls.IPubSubHost"/>.</summary>
    public static void AddServices(IServiceCollection services) =>
        services.AddSingleton<GrpcServer>().AddSingleton<PubSubEndpoint>();

    /// <summary>Serves every request of the listener.</summary>
    public static RequestDelegate CreateHandler(IServiceProvider services) =>
        services.GetRequiredService<PubSubEndpoint>().HandleAsync;
}
