using System.Globalization;
using System.Security.Authentication;
using System.Security.Cryptography;
using ClusterLog.Protocol.Security;

namespace ClusterLog.Protocol.Sasl;

/// <summary>The client's side of one SCRAM exchange. Failures throw <see cref="AuthenticationException"/>.</summary>
internal sealed class ScramClient(string user, ScramPassword password, string nonce)
{
    private byte[][] _serverSignatures = [];

    /// <summary>Whether to add a proof for the normalized password. Kafka rejects a login that has one.</summary>
    public bool ProvesNormalized { get; init; } = true;

    public string First => SaslText.DefaultHeader + FirstBare;

    private string FirstBare => $"n={SaslText.EscapeName(user)},r={nonce}";

    /// <summary>Returns the client's final message.</summary>
    public string Prove(string serverFirst)
    {
        var fields = serverFirst.Split(',');
        var combined = Scram.Attribute(fields, 0, 'r');
        if (combined.Length <= nonce.Length || !combined.StartsWith(nonce, StringComparison.Ordinal))
        {
            throw new AuthenticationException("the server's nonce does not extend the client's");
        }

        // Too few would make the proof cheap to crack, and too many would tie up this process.
        if (!int.TryParse(Scram.Attribute(fields, 2, 'i'), NumberStyles.None, CultureInfo.InvariantCulture, out var iterations)
            || iterations is < ScramVerifier.IterationsMin or > ScramVerifier.IterationsMax)
        {
            throw SaslText.Malformed($"{ScramVerifier.IterationsMin} to {ScramVerifier.IterationsMax} iterations");
        }

        var keys = password.Derive(Scram.BinaryAttribute(fields, 1, 's'), iterations);
        var final = $"c={Scram.ChannelBinding(SaslText.DefaultHeader)},r={combined}";
        if (ProvesNormalized && keys is [_, var normalized])
        {
            // The broker may know either form. Trying them in turn would count as a failed login each time.
            final += $",{ScramServer.NormalizedProof}={ProofOf(normalized, final)}";
        }

        _serverSignatures = Array.ConvertAll(keys, key => Scram.ServerSignature(key.Verifier, AuthMessage(final)));
        return $"{final},p={ProofOf(keys[0], final)}";

        string AuthMessage(string withoutProof) => $"{FirstBare},{serverFirst},{withoutProof}";

        string ProofOf((ScramVerifier Verifier, byte[] ClientKey) key, string withoutProof) =>
            Convert.ToBase64String(Scram.Mask(key.Verifier, AuthMessage(withoutProof), key.ClientKey));
    }

    public void Verify(string serverFinal)
    {
        var signature = Scram.BinaryAttribute(serverFinal.Split(','), 0, 'v');
        if (!_serverSignatures.Any(expected => CryptographicOperations.FixedTimeEquals(expected, signature)))
        {
            throw new AuthenticationException("the server's signature is wrong, so it does not know this user's password");
        }
    }
}
