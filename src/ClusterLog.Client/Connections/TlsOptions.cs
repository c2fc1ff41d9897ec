using ClusterLog.Protocol.Transports;

namespace ClusterLog.Client;

/// <summary>
/// TLS for connections to brokers, whose certificate and host name are always verified. The files are read again for each new
/// connection; if they have become invalid, the last valid content is used.
/// </summary>
public sealed class TlsOptions
{
    /// <summary>Whether to use TLS even if no file is set; default false. Any file turns TLS on.</summary>
    public bool Enabled { get; set; }

    /// <summary>
    /// The trusted root or intermediate CAs, as a PEM bundle or one DER certificate; default: those of the operating
    /// system.
    /// </summary>
    public string? CaFile { get; set; }

    /// <summary>The client's certificate and its intermediates, as PEM or PKCS#12; default: none.</summary>
    public string? CertificateFile { get; set; }

    /// <summary>The PEM private key, unless it is in <see cref="CertificateFile"/>.</summary>
    public string? KeyFile { get; set; }

    /// <summary>A file with the password of the key or PKCS#12 file.</summary>
    public string? PasswordFile { get; set; }

    /// <summary>For clients inside a broker: replaces the other options.</summary>
    internal Dialer? Dialer { get; init; }

    /// <summary>Null for plaintext.</summary>
    internal TlsFiles? ToFiles() =>
        Enabled || $"{CaFile}{CertificateFile}".Length > 0 ? new TlsFiles(CaFile, CertificateFile, KeyFile, PasswordFile) : null;

    internal void Validate()
    {
        if (string.IsNullOrEmpty(CertificateFile) && $"{KeyFile}{PasswordFile}".Length > 0)
        {
            throw new ArgumentException("Tls.KeyFile and Tls.PasswordFile need Tls.CertificateFile.");
        }
    }
}
