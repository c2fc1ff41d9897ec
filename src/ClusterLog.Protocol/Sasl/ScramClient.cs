using System.Globalization;
using System.Security.Authentication;
using System.Security.Cryptography;
using ClusterLog.Protocol.Security;

namespace ClusterLog.Protocol.Sasl;

/// <summary>The client's side of one SCRAM exchange. Failures throw <see cref="AuthenticationException"/>.</summary>
internal sealed class ScramClient(string user, ScramPassword password, string nonce)
{
    private byte[]? _serverSignature;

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

        var (verifier, clientKey) = password.Derive(Scram.BinaryAttribute(fields, 1, 's'), iterations);
        var final = $"c={Scram.ChannelBinding(SaslText.DefaultHeader)},r={combined}";
        var authMessage = $"{FirstBare},{serverFirst},{final}";
        _serverSignature = Scram.ServerSignature(verifier, authMessage);
        return $"{final},p={Convert.ToBase64String(Scram.Mask(verifier, authMessage, clientKey))}";
    }

    public void Verify(string serverFinal)
    {
        if (_serverSignature is null
            || !CryptographicOperations.FixedTimeEquals(_serverSignature, Scram.BinaryAttribute(serverFinal.Split(','), 0, 'v')))
        {
            throw new AuthenticationException("the server's signature is wrong, so it does not know this user's password");
        }
    }
}
