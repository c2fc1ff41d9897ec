namespace ClusterLog.Broker.Hosting.Tls;

/// <summary>How a verified certificate's issuer relates to the CAs that the operator chose.</summary>
internal enum IssuerStanding
{
    /// <summary>It is in the CA file, or it issued this broker's certificate.</summary>
    Listed,

    /// <summary>An intermediate CA that is trusted only because a CA above it is.</summary>
    Unlisted,

    /// <summary>Unlisted, and this broker's certificate comes from another intermediate under the same CA.</summary>
    BesideOwn,

    /// <summary>Unlisted, and the CA file lists another intermediate under the same CA.</summary>
    BesideListed,
}
