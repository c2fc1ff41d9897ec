namespace ClusterLog.Broker.Hosting.Options;

/// <summary>What the HTTP port serves besides health checks and metrics.</summary>
internal enum WebMode
{
    Off,

    Api,

    /// <summary>The console and the API.</summary>
    Console,
}
