using System.Buffers.Text;
using System.Text;
using System.Text.Unicode;

namespace ClusterLog.Protocol.Security;

/// <summary>Parses the Authorization header of an HTTP request.</summary>
internal static class HttpCredentials
{
    /// <summary>A user and password (Basic), or a token without a user (Bearer). Null for any other header.</summary>
    public static (string? User, string Secret)? Parse(string header)
    {
        var parts = header.Split(' ', 2, StringSplitOptions.TrimEntries);
        return (parts[0].ToUpperInvariant(), parts) switch
        {
            ("BEARER", [_, var token]) => (null, token),
            ("BASIC", [_, var pair]) when Base64.IsValid(pair)
                && Decode(Convert.FromBase64String(pair)).Split(':', 2) is [var user, var password] => (user, password),
            _ => null,
        };
    }

    // Some clients, such as Python's requests, send Basic credentials in ISO 8859-1 (RFC 7617, appendix B.2).
    private static string Decode(byte[] pair) => (Utf8.IsValid(pair) ? Encoding.UTF8 : Encoding.Latin1).GetString(pair);
}
