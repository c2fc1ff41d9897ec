namespace ClusterLog.Broker.Hosting.Options;

/// <summary>The part of a client certificate that names its user.</summary>
internal enum CertificateField
{
    /// <summary>The subject's common name, if there is exactly one.</summary>
    CommonName,

    /// <summary>The whole subject in RFC 2253 form, as Kafka writes it.</summary>
    Subject,

    /// <summary>A subject alternative name of this type, as are the following.</summary>
    Dns,
    Uri,
    Email,
}
