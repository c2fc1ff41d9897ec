namespace ClusterLog.Broker.Foundation.Options;

/// <summary>What a listener accepts.</summary>
internal enum TlsMode
{
    /// <summary>Plaintext only.</summary>
    Off,

    /// <summary>Plaintext and TLS on the same port, for converting a running cluster.</summary>
    Optional,

    /// <summary>TLS only.</summary>
    Required,
}
