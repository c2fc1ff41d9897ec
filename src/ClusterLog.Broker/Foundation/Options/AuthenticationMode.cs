namespace ClusterLog.Broker.Foundation.Options;

/// <summary>Whether clients log in.</summary>
internal enum AuthenticationMode
{
    /// <summary>Credentials are ignored and every client is anonymous.</summary>
    Off,

    /// <summary>Credentials are checked. Clients without any are anonymous.</summary>
    Optional,

    /// <summary>Clients must log in.</summary>
    Required,
}
