using System.Security.Authentication;
using System.Security.Cryptography;
using ClusterLog.Protocol.Security;

namespace ClusterLog.Protocol.Sasl;

/// <summary>The server's side of one SCRAM exchange. Malformed messages throw <see cref="AuthenticationException"/>.</summary>
internal sealed class ScramServer
{
    private const int FirstLengthMax = 2048;

    private readonly ScramVerifier _verifier;
    private readonly string _header;
    private readonly string _firstBare;
    private readonly string _clientNonce;
    private readonly string _nonce;

    public ScramServer(string clientFirst, Func<string, ScramVerifier> findVerifier, string nonce)
    {
        if (clientFirst.Length > FirstLengthMax)
        {
            throw SaslText.Malformed($"at most {FirstLengthMax} characters");
        }

        (_header, var actAs, _firstBare) = SaslText.SplitHeader(clientFirst);
        var fields = _firstBare.Split(',');
        var user = SaslText.UnescapeName(Scram.Attribute(fields, 0, 'n'));
        SaslText.RequireSelf(actAs, user);
        _clientNonce = Scram.Attribute(fields, 1, 'r');
        _nonce = _clientNonce + nonce;
        _verifier = findVerifier(user);
    }

    public string First => $"r={_nonce},s={Convert.ToBase64String(_verifier.Salt.Span)},i={_verifier.Iterations}";

    /// <summary>Returns the server's final message, or null if the proof is wrong.</summary>
    public string? Verify(string clientFinal)
    {
        var fields = clientFinal.Split(',');
        if (Scram.Attribute(fields, 0, 'c') != Scram.ChannelBinding(_header) || !IsOwnNonce(Scram.Attribute(fields, 1, 'r')))
        {
            throw SaslText.Malformed("the header and nonce of this exchange");
        }

        var proof = Scram.BinaryAttribute(fields, fields.Length - 1, 'p');
        var authMessage = $"{_firstBare},{First},{clientFinal[..clientFinal.LastIndexOf(',')]}";
        var clientKey = Scram.Mask(_verifier, authMessage, proof);
        var storedKey = ScramVerifier.Hash(_verifier.Mechanism, clientKey);
        return proof.Length == storedKey.Length && CryptographicOperations.FixedTimeEquals(storedKey, _verifier.StoredKey.Span)
            ? $"v={Convert.ToBase64String(Scram.ServerSignature(_verifier, authMessage))}"
            : null;
    }

    // librdkafka before 2.6.1 repeats its part. The proof still covers the server's.
    private bool IsOwnNonce(string nonce) => nonce == _nonce || nonce == _clientNonce + _nonce;
}
