namespace ClusterLog.Client.Hosting;

/// <summary>
/// Settings of a client that is registered from a connection string. They are bound from the section
/// <c>Aspire:ClusterLog:Client</c>, and then from its subsection with the connection's name.
/// </summary>
public sealed class ClusterLogClientSettings
{
    /// <summary>
    /// <c>host:port,host:port</c>, or <c>Bootstrap=host:port;Tls=true;User=name;Password=secret</c>. Default: the entry
    /// of <c>ConnectionStrings</c> with the connection's name.
    /// </summary>
    public string? ConnectionString { get; set; }

    /// <summary>Whether to leave out the health check; default false.</summary>
    public bool DisableHealthChecks { get; set; }

    /// <summary>Whether to leave the client's activity source out of OpenTelemetry; default false.</summary>
    public bool DisableTracing { get; set; }

    /// <summary>Whether to leave the client's meter out of OpenTelemetry; default false.</summary>
    public bool DisableMetrics { get; set; }
}
