using ClusterLog.Broker.Foundation.Options;
using ClusterLog.Broker.Hosting.Options;
using ClusterLog.Replication.Foundation;

namespace ClusterLog.Server.Configuration;

/// <summary>Finds listeners that other machines can use without TLS or access control.</summary>
internal static class OpenListeners
{
    /// <summary>Returns each such listener with the settings that it lacks.</summary>
    public static IEnumerable<(ListenAddress Address, string Missing)> Find(BrokerOptions options)
    {
        var hasApi = options.Web.Mode != WebMode.Off;
        (ListenAddress Address, bool IsSet, string Setting)[] protections =
        [
            (options.ClientListen, options.Tls.ClientMode == TlsMode.Required, "Tls.ClientMode=required"),
            (options.ClientListen, options.Authentication.Mode == AuthenticationMode.Required, "Authentication.Mode=required"),
            (options.ClientListen, options.Authorization.Mode == AuthorizationMode.Enforce, "Authorization.Mode=enforce"),
            (options.PeerListen, options.Tls.PeerMode == TlsMode.Required, "Tls.PeerMode=required"),
            (options.HttpListen, options.Tls.HttpMode == TlsMode.Required, "Tls.HttpMode=required"),
            (options.HttpListen, !hasApi || options.Authentication.Mode == AuthenticationMode.Required, "Authentication.Mode=required"),
            (options.HttpListen, !hasApi || options.Authorization.Mode == AuthorizationMode.Enforce, "Authorization.Mode=enforce"),
        ];
        ListenAddress?[] others =
        [
            options.Kafka.Listen,
            .. GatewayListener.All(options).Select(static one => one.Options.Listen),
            .. options.External.Enabled.Select(static one => one.Listen),
        ];
        foreach (var address in others.OfType<ListenAddress>())
        {
            protections = [.. protections, .. protections.Where(one => one.Address == options.ClientListen).Select(one => one with { Address = address })];
        }

        return from protection in protections
               where !protection.IsSet && !protection.Address.IsLoopback
               group protection.Setting by protection.Address into listener
               select (listener.Key, string.Join(", ", listener));
    }
}
