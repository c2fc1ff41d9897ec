using System.Diagnostics.CodeAnalysis;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using ClusterLog.Aws.Messages;
using ClusterLog.Aws.Wire;

namespace ClusterLog.Aws.Sns;

/// <summary>An RSA key that signs envelopes, and its self-signed certificate. Thread safe.</summary>
[SuppressMessage("Design", "CA1001", Justification = "Requests may still use a replaced key, so the GC frees it.")]
internal sealed class SigningKey
{
    /// <summary>Longer than a key's use plus the retention of a queue and then of its dead-letter queue.</summary>
    public static readonly TimeSpan CertificateLifetime = TimeSpan.FromDays(90);

    private const int KeyBits = 2048;
    private const int IdLength = 32;

    // The Java SDK checks the common name. The key usage keeps the certificate from being mistaken for a CA's.
    private const string Subject = "CN=sns.amazonaws.com, O=ClusterLog";

    private static readonly string[] SignedFields =
        ["Message", "MessageId", "Subject", "SubscribeURL", "Timestamp", "Token", "TopicArn", "Type"];

    private readonly RSA _rsa = RSA.Create(KeyBits);

    public SigningKey(DateTimeOffset now)
    {
        var request = new CertificateRequest(Subject, _rsa, HashAlgorithmName.SHA256, RSASignaturePadding.Pkcs1);
        request.CertificateExtensions.Add(new X509KeyUsageExtension(X509KeyUsageFlags.DigitalSignature, true));
        using var certificate = request.CreateSelfSigned(now.AddDays(-1), now + CertificateLifetime);
        (Certificate, CreatedAt) = (certificate.RawData, now);
        Id = MessageText.Sha256(Certificate)[..IdLength];
    }

    /// <summary>Identifies the certificate in its URL.</summary>
    public string Id { get; }

    /// <summary>In DER.</summary>
    public byte[] Certificate { get; }

    public DateTimeOffset CreatedAt { get; }

    /// <summary>Signs the lines "name", "value" of each signed field that the envelope has.</summary>
    /// <param name="envelope">Its signed fields are strings or UTF-8 text.</param>
    /// <param name="version">The SignatureVersion: 1 uses SHA-1, and 2 uses SHA-256.</param>
    [SuppressMessage("Security", "CA5350", Justification = "SNS defines SignatureVersion 1 with SHA-1.")]
    public string Sign(Reply envelope, string version)
    {
        var algorithm = version == "1" ? HashAlgorithmName.SHA1 : HashAlgorithmName.SHA256;
        using var hash = IncrementalHash.CreateHash(algorithm);
        foreach (var name in SignedFields)
        {
            if (envelope.Members.Find(member => member.Name == name).Value is { } value)
            {
                hash.AppendData(Encoding.UTF8.GetBytes(name + "\n"));
                hash.AppendData((value as ReadOnlyMemory<byte>? ?? Encoding.UTF8.GetBytes((string)value)).Span);
                hash.AppendData("\n"u8);
            }
        }

        return Convert.ToBase64String(_rsa.SignHash(hash.GetHashAndReset(), algorithm, RSASignaturePadding.Pkcs1));
    }
}
