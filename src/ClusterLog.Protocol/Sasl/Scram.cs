using System.Buffers.Text;
using System.Security.Cryptography;
using System.Text;
using ClusterLog.Protocol.Security;

namespace ClusterLog.Protocol.Sasl;

/// <summary>What both sides of a SCRAM exchange (RFC 5802) compute.</summary>
internal static class Scram
{
    public static string NewNonce() => Convert.ToBase64String(RandomNumberGenerator.GetBytes(24));

    /// <summary>XORs with ClientSignature, which turns ClientKey into ClientProof and back.</summary>
    public static byte[] Mask(ScramVerifier verifier, string authMessage, byte[] value) =>
        [.. Sign(verifier.Mechanism, verifier.StoredKey.Span, authMessage).Zip(value, static (left, right) => (byte)(left ^ right))];

    public static byte[] ServerSignature(ScramVerifier verifier, string authMessage) =>
        Sign(verifier.Mechanism, verifier.ServerKey.Span, authMessage);

    public static string ChannelBinding(string header) => Convert.ToBase64String(Encoding.UTF8.GetBytes(header));

    /// <summary>The value of the attribute that must be at a position.</summary>
    public static string Attribute(string[] fields, int index, char name) =>
        index < fields.Length && fields[index] is [var found, '=', _, ..] field && found == name
            ? field[2..]
            : throw SaslText.Malformed($"SCRAM attribute '{name}'");

    public static byte[] BinaryAttribute(string[] fields, int index, char name) =>
        Attribute(fields, index, name) is var text && Base64.IsValid(text)
            ? Convert.FromBase64String(text)
            : throw SaslText.Malformed($"base64 in SCRAM attribute '{name}'");

    private static byte[] Sign(ScramMechanism mechanism, ReadOnlySpan<byte> key, string message) =>
        ScramVerifier.Hmac(mechanism, key, Encoding.UTF8.GetBytes(message));
}
