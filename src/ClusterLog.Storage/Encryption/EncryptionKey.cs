using System.Buffers.Binary;
using System.Security.Cryptography;

namespace ClusterLog.Storage.Encryption;

/// <summary>A 256-bit master key or data key. It is only used to derive other keys.</summary>
internal sealed class EncryptionKey
{
    public const int SizeBytes = 32;

    private readonly byte[] _secret;

    public EncryptionKey(byte[] secret)
    {
        _secret = secret;
        Span<byte> id = stackalloc byte[sizeof(uint)];
        HKDF.DeriveKey(HashAlgorithmName.SHA256, secret, id, [], "clusterlog key id"u8);
        Id = BinaryPrimitives.ReadUInt32LittleEndian(id);
    }

    /// <summary>A fingerprint that is safe to store and print.</summary>
    public uint Id { get; }

    public ReadOnlySpan<byte> Secret => _secret;

    public static EncryptionKey Generate() => new(RandomNumberGenerator.GetBytes(SizeBytes));

    /// <summary>Derives the working key for a salt.</summary>
    public AesGcm Derive(ReadOnlySpan<byte> salt, int tagBytes)
    {
        Span<byte> key = stackalloc byte[SizeBytes];
        HKDF.DeriveKey(HashAlgorithmName.SHA256, _secret, key, salt, "clusterlog working key"u8);
        var aes = new AesGcm(key, tagBytes);
        CryptographicOperations.ZeroMemory(key);
        return aes;
    }
}
