using System.Security.Authentication;
using System.Text;
using System.Text.Unicode;

namespace ClusterLog.Protocol.Sasl;

/// <summary>
/// Message syntax of GS2 (RFC 5801), PLAIN (RFC 4616) and OAUTHBEARER (RFC 7628). Bad input throws
/// <see cref="AuthenticationException"/>, whose message never quotes it.
/// </summary>
internal static class SaslText
{
    public const int MessageBytesMax = 32 * 1024;

    /// <summary>The GS2 header without channel binding or an authorization identity.</summary>
    public const string DefaultHeader = "n,,";

    private const string BearerKey = "auth=Bearer ";

    public static string Decode(ReadOnlySpan<byte> message) => message.Length <= MessageBytesMax && Utf8.IsValid(message)
        ? Encoding.UTF8.GetString(message)
        : throw Malformed($"at most {MessageBytesMax} bytes of UTF-8");

    public static (string Header, string ActAs, string Body) SplitHeader(string message) =>
        message.Split(',', 3) is ["n" or "y", ("" or ['a', '=', ..]) and var actAs, var body]
            ? (message[..^body.Length], actAs.Length == 0 ? actAs : UnescapeName(actAs[2..]), body)
            : throw Malformed("a GS2 header without channel binding");

    public static string EscapeName(string name) => name.Replace("=", "=3D").Replace(",", "=2C");

    public static string UnescapeName(string text) =>
        text.Replace("=2C", ",").Replace("=3D", "=") is { Length: > 0 } name && EscapeName(name) == text
            ? name
            : throw Malformed("a user name with ',' as =2C and '=' as =3D");

    public static (string User, string Password) ParsePlain(string message)
    {
        if (message.Split('\0', 4) is not [var actAs, { Length: > 0 } user, { Length: > 0 } password])
        {
            throw Malformed("NUL, a user name, NUL and a password");
        }

        RequireSelf(actAs, user);
        return (user, password);
    }

    /// <param name="extensions">Each is <c>name=value</c>.</param>
    public static string FormatBearer(string token, params string[] extensions) =>
        string.Join('\u0001', (string[])[DefaultHeader, BearerKey + token, .. extensions, "", ""]);

    public static (string ActAs, string Token) ParseBearer(string message)
    {
        var (_, actAs, body) = SplitHeader(message);
        return body.Split('\u0001') is ["", .. var pairs, "", ""]
            && Array.FindAll(pairs, static pair => pair.StartsWith(BearerKey, StringComparison.OrdinalIgnoreCase)) is [var auth]
            ? (actAs, auth[BearerKey.Length..].TrimStart(' '))
            : throw Malformed("one auth=Bearer field");
    }

    /// <summary>Rejects an authorization identity other than the user's own.</summary>
    public static void RequireSelf(string actAs, string user)
    {
        if (actAs.Length > 0 && actAs != user)
        {
            throw new AuthenticationException("acting as another user is not supported");
        }
    }

    public static AuthenticationException Malformed(string expected) => new($"malformed SASL message, expected {expected}");
}
