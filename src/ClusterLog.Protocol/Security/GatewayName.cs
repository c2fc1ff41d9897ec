using System.Net;

namespace ClusterLog.Protocol.Security;

/// <summary>
/// The client name with which the HTTP API tells brokers its caller's address. ACLs must then allow both that address and the
/// connection's. Any client can use such a name, but only to lose rights.
/// </summary>
internal static class GatewayName
{
    private const string Prefix = "clusterlog-http/";
    private const string RoutingPrefix = "clusterlog-routes/";
    private const string RedrivePrefix = "clusterlog-redrive/";

    public static string For(IPAddress caller) => Prefix + caller;

    /// <summary>
    /// For a client that sends the copies of exchanges and SNS topics. A full queue never makes it wait.
    /// </summary>
    public static string ForRouting(IPAddress caller) => RoutingPrefix + caller;

    /// <summary>For a broker's redrive job. Brokers know it from feature level 32 on.</summary>
    public static string ForRedrive(IPAddress caller) => RedrivePrefix + caller;

    public static bool IsRedrive(string clientName) => clientName.StartsWith(RedrivePrefix, StringComparison.Ordinal);

    public static bool IsRouting(string clientName) => clientName.StartsWith(RoutingPrefix, StringComparison.Ordinal);

    /// <summary>Null for other names.</summary>
    public static string? CallerOf(string clientName) =>
        clientName.StartsWith(Prefix, StringComparison.Ordinal) ? clientName[Prefix.Length..]
        : IsRouting(clientName) ? clientName[RoutingPrefix.Length..]
        : IsRedrive(clientName) ? clientName[RedrivePrefix.Length..]
        : null;
}
