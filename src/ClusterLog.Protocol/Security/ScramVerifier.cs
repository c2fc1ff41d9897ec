using System.Security.Cryptography;
using ClusterLog.Protocol.Sasl;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Security;

/// <summary>
/// The salted SCRAM credentials that a broker stores instead of a password (RFC 5802, section 3). Keep a verifier
/// secret, because it allows offline password guessing.
/// </summary>
/// <param name="Mechanism">The hash function.</param>
/// <param name="Iterations">PBKDF2 iterations, <see cref="IterationsMin"/> to <see cref="IterationsMax"/>.</param>
/// <param name="Salt">16 to 64 random bytes.</param>
/// <param name="StoredKey">The hash of the client key, H(ClientKey), used to verify the client's proof.</param>
/// <param name="ServerKey">The key used to compute the server signature.</param>
[WireRecord]
public sealed partial record ScramVerifier(
    ScramMechanism Mechanism, int Iterations, ReadOnlyMemory<byte> Salt, ReadOnlyMemory<byte> StoredKey, ReadOnlyMemory<byte> ServerKey)
{
    /// <summary>The minimum PBKDF2 iteration count, from RFC 7677.</summary>
    public const int IterationsMin = 4096;

    /// <summary>The maximum PBKDF2 iteration count, the same as in Kafka.</summary>
    public const int IterationsMax = 16384;

    /// <summary>The PBKDF2 iteration count of new verifiers.</summary>
    public const int IterationsDefault = 8192;

    /// <summary>The salt length of new verifiers, in bytes.</summary>
    public const int SaltBytes = 16;

    /// <summary>
    /// Derives a verifier for each mechanism, each with a new random salt. If SASLprep (RFC 4013) changes the password,
    /// each verifier is followed by one for the normalized password with the same salt, because only some clients
    /// normalize.
    /// </summary>
    /// <exception cref="ArgumentException">The password is null or empty.</exception>
    public static IReadOnlyList<ScramVerifier> CreateAll(string password)
    {
        ArgumentException.ThrowIfNullOrEmpty(password);
        var forms = SaslPrep.FormsOf(password);
        return [.. Enum.GetValues<ScramMechanism>().SelectMany(mechanism =>
        {
            var salt = RandomNumberGenerator.GetBytes(SaltBytes);
            return forms.Select(form => Derive(mechanism, form, salt, IterationsDefault));
        })];
    }

    /// <summary>Derives a verifier from the password's UTF-8 bytes, without normalizing it. CPU-bound.</summary>
    public static ScramVerifier Derive(ScramMechanism mechanism, string password, ReadOnlySpan<byte> salt, int iterations) =>
        Derive(mechanism, password, salt, iterations, out _);

    /// <summary>Derives a verifier and the ClientKey that a client needs for its proof.</summary>
    public static ScramVerifier Derive(
        ScramMechanism mechanism, string password, ReadOnlySpan<byte> salt, int iterations, out byte[] clientKey)
    {
        var hash = HashOf(mechanism);
        var salted = Rfc2898DeriveBytes.Pbkdf2(password.AsSpan(), salt, iterations, hash, KeyBytesOf(mechanism));
        clientKey = Hmac(mechanism, salted, "Client Key"u8);
        var serverKey = Hmac(mechanism, salted, "Server Key"u8);
        CryptographicOperations.ZeroMemory(salted);
        return new(mechanism, iterations, salt.ToArray(), Hash(mechanism, clientKey), serverKey);
    }

    /// <summary>Returns the hash algorithm of a mechanism.</summary>
    public static HashAlgorithmName HashOf(ScramMechanism mechanism) =>
        mechanism == ScramMechanism.Sha256 ? HashAlgorithmName.SHA256 : HashAlgorithmName.SHA512;

    /// <summary>Returns the key length of a mechanism, in bytes.</summary>
    public static int KeyBytesOf(ScramMechanism mechanism) =>
        mechanism == ScramMechanism.Sha256 ? SHA256.HashSizeInBytes : SHA512.HashSizeInBytes;

    /// <summary>
    /// Returns whether a password matches this verifier, either as given or after SASLprep normalization. Uses a
    /// constant-time comparison. CPU-bound.
    /// </summary>
    public bool Matches(string password) => MatchesAny([this], password);

    /// <summary>Returns whether another verifier has the same mechanism, iteration count, salt and keys.</summary>
    public bool Equals(ScramVerifier? other) =>
        other is not null && Mechanism == other.Mechanism && Iterations == other.Iterations && Salt.Span.SequenceEqual(other.Salt.Span)
        && CryptographicOperations.FixedTimeEquals(StoredKey.Span, other.StoredKey.Span)
        && CryptographicOperations.FixedTimeEquals(ServerKey.Span, other.ServerKey.Span);

    /// <inheritdoc/>
    public override int GetHashCode() => HashCode.Combine(Mechanism, Iterations);

    /// <summary>Returns the mechanism and iteration count, without the salt and the keys.</summary>
    public override string ToString() => $"{Mechanism}, {Iterations} iterations";

    /// <summary>Checks a password against verifiers that share their mechanism, salt and iterations.</summary>
    internal static bool MatchesAny(IReadOnlyList<ScramVerifier> verifiers, string password) =>
        SaslPrep.FormsOf(password)
            .Select(form => Derive(verifiers[0].Mechanism, form, verifiers[0].Salt.Span, verifiers[0].Iterations))
            .Any(derived => verifiers.Any(
                stored => CryptographicOperations.FixedTimeEquals(stored.StoredKey.Span, derived.StoredKey.Span)));

    internal static byte[] Hmac(ScramMechanism mechanism, ReadOnlySpan<byte> key, ReadOnlySpan<byte> data) =>
        mechanism == ScramMechanism.Sha256 ? HMACSHA256.HashData(key, data) : HMACSHA512.HashData(key, data);

    internal static byte[] Hash(ScramMechanism mechanism, ReadOnlySpan<byte> data) =>
        mechanism == ScramMechanism.Sha256 ? SHA256.HashData(data) : SHA512.HashData(data);
}
