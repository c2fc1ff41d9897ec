#if !NET9_0_OR_GREATER
using System.Security.Cryptography.X509Certificates;
#endif

namespace ClusterLog.Protocol.Transports;

#if !NET9_0_OR_GREATER
/// <summary>The part of .NET 9's loader that .NET 8 lacks.</summary>
internal static class X509CertificateLoader
{
    public static X509Certificate2 LoadCertificate(byte[] data) => new(data);

    public static X509Certificate2 LoadPkcs12(byte[] data, string? password, X509KeyStorageFlags flags = default) =>
        new(data, password, flags);

    public static X509Certificate2Collection LoadPkcs12Collection(
        byte[] data, string? password, X509KeyStorageFlags flags = default)
    {
        var certificates = new X509Certificate2Collection();
        certificates.Import(data, password, flags);
        return certificates;
    }
}
#endif
