using Microsoft.AspNetCore.Http;

namespace ClusterLog.PubSub;

/// <summary>Adds the Google Pub/Sub gateway to a broker that has the gateways' shared services.</summary>
internal static class PubSubSetup
{
    public static RequestDelegate CreateHandler() => static _ => Task.CompletedTask;
}
