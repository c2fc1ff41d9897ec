using System.Net;
using System.Security.Cryptography;
using System.Text;
using ClusterLog.Gateways.Sessions;
using Grpc.Core;
using Microsoft.AspNetCore.Http;

namespace ClusterLog.PubSub.Wire;

/// <summary>
/// Reads a call's <c>authorization</c> header. Google's libraries can send only bearer tokens, so a token of the form
/// <c>NAME:SECRET</c> stands for a user's password or for an access key. No JWT has a colon.
/// </summary>
internal static class Login
{
    public static async Task<GatewayCaller> IdentifyAsync(HttpContext context, Callers callers, ILocalBroker broker)
    {
        var address = context.Connection.RemoteIpAddress ?? IPAddress.None;
        if (!callers.AcceptsLogin || context.Request.Headers.Authorization is not [{ } header, ..])
        {
            return callers.Anonymous(address);
        }

        switch (CredentialsIn(header).Split(':', 2))
        {
            case [var keyId, var secret] when broker.HasAccessKey(keyId):
                return callers.Verify(address, keyId, expected => CryptographicOperations.FixedTimeEquals(
                    Encoding.UTF8.GetBytes(expected), Encoding.UTF8.GetBytes(secret)));
            case [var user, var password]:
                return await callers.LogInAsync(address, user, password, context.RequestAborted);
            case [var token] when context.Request.IsHttps:
                return await callers.LogInAsync(address, user: null, token, context.RequestAborted);
            default:
                throw Statuses.Of(StatusCode.Unauthenticated, "A token needs TLS.");
        }
    }

    private static string CredentialsIn(string header)
    {
        var (parts, decoded) = (header.Split(' ', 2, StringSplitOptions.TrimEntries), new byte[header.Length]);
        return (parts[0].ToUpperInvariant(), parts[^1]) switch
        {
            ("BEARER", var token) when parts.Length == 2 => token,
            ("BASIC", var basic) when Convert.TryFromBase64String(basic, decoded, out var length) =>
                Encoding.UTF8.GetString(decoded, 0, length),
            _ => throw Statuses.Of(StatusCode.Unauthenticated, "The authorization header must be Bearer or Basic."),
        };
    }
}
