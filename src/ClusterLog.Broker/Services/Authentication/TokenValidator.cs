using System.Security.Authentication;
using System.Text.Json;
using ClusterLog.Broker.Foundation.Options;
using ClusterLog.Protocol;
using ClusterLog.Replication.Foundation;
using Microsoft.Extensions.Logging;
using Microsoft.IdentityModel.JsonWebTokens;
using Microsoft.IdentityModel.Tokens;

namespace ClusterLog.Broker.Services.Authentication;

/// <summary>Validates OIDC bearer tokens against the issuer's current keys. Thread safe.</summary>
internal sealed class TokenValidator(OidcOptions options, TimeProvider time, ILogger logger) : IAsyncDisposable
{
    /// <summary>How long a login waits for keys. Clients give up on a connection after 5 s by default.</summary>
    public static readonly TimeSpan KeyWaitMax = TimeSpan.FromSeconds(3);

    private const int RetryMs = 1000;

    private static readonly TimeSpan NotBeforeTolerance = TimeSpan.FromMinutes(1);
    private static readonly string[] Algorithms =
        ["RS256", "RS384", "RS512", "PS256", "PS384", "PS512", "ES256", "ES384", "ES512"];

    private readonly JsonWebTokenHandler _handler = new();
    private readonly IssuerKeyCache _keys = new(options, time, logger);

    /// <exception cref="AuthenticationException">The token is invalid.</exception>
    /// <exception cref="BrokerException">MetadataNotAvailable: only the issuer can tell, and it has not.</exception>
    public async Task<VerifiedToken> ValidateAsync(string token, CancellationToken cancellationToken) =>
        await TryKnownKeysAsync(token) ?? await TryNewKeysAsync(token, cancellationToken);

    /// <summary>Whether the key of a <see cref="VerifiedToken"/> is still trusted.</summary>
    public bool Trusts(string signingKey) => _keys.Current?.Contains(signingKey) == true;

    public ValueTask DisposeAsync() => _keys.DisposeAsync();

    private async Task<VerifiedToken> TryNewKeysAsync(string token, CancellationToken cancellationToken)
    {
        using var timeout = new CancellationTokenSource(KeyWaitMax, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
        var (latest, next) = _keys.RequestRefresh();
        try
        {
            await latest.WaitAsync(either.Token);
            if (await TryKnownKeysAsync(token) is { } verified)
            {
                return verified;
            }

            // Only a download that started after the token arrived proves that its key is not published.
            if (await next.WaitAsync(either.Token))
            {
                return await TryKnownKeysAsync(token) ?? throw Rejection(new SecurityTokenInvalidSignatureException());
            }
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            // The download continues, and the client's retry will find its result.
        }

        throw new BrokerException(
            ErrorCode.MetadataNotAvailable, "The broker cannot fetch the token issuer's keys.", RetryMs);
    }

    /// <summary>Null if newer keys might verify the token.</summary>
    private async Task<VerifiedToken?> TryKnownKeysAsync(string token)
    {
        if (_keys.Current is not { } keys)
        {
            return null;
        }

        var result = await _handler.ValidateTokenAsync(token, new TokenValidationParameters
        {
            ValidIssuers = keys.Issuers,
            ValidAudience = options.Audience,
            ValidAlgorithms = Algorithms,
            IssuerSigningKeys = keys.Keys,
            LifetimeValidator = IsCurrent,
        });
        if (result.IsValid)
        {
            return Read((JsonWebToken)result.SecurityToken, keys);
        }

        return result.Exception is SecurityTokenInvalidSignatureException
            && Algorithms.Contains(new JsonWebToken(token).Alg)
            ? null
            : throw Rejection(result.Exception);
    }

    private bool IsCurrent(DateTime? notBefore, DateTime? expires, SecurityToken token, TokenValidationParameters _) =>
        time.GetUtcNow().UtcDateTime is var now && expires > now && !(notBefore > now + NotBeforeTolerance);

    private VerifiedToken Read(JsonWebToken token, IssuerKeys keys)
    {
        using var payload = JsonDocument.Parse(Base64UrlEncoder.DecodeBytes(token.EncodedPayload));
        var claims = payload.RootElement;
        if (FindText(claims, options.UserClaim) is not { Length: > 0 } subject)
        {
            throw new AuthenticationException($"the token has no text claim '{options.UserClaim}'");
        }

        // Some issuers send the flag as text.
        var isUnverifiedEmail = options.UserClaim == "email" && claims.TryGetProperty("email_verified", out var flag)
            && !flag.ToString().Equals("true", StringComparison.OrdinalIgnoreCase);
        var expiresAt = DateTime.SpecifyKind(token.ValidTo, DateTimeKind.Utc);
        return new(options.UserPrefix + subject, expiresAt, keys.FingerprintOf(token.SigningKey), isUnverifiedEmail);
    }

    // Dots separate nested claims, but names contain them too, as in "kubernetes.io" and Auth0's URLs.
    private static string? FindText(JsonElement claims, string path)
    {
        if (claims.TryGetProperty(path, out var claim))
        {
            return claim.ValueKind == JsonValueKind.String ? claim.GetString() : null;
        }

        return claims.EnumerateObject()
            .Where(static parent => parent.Value.ValueKind == JsonValueKind.Object)
            .Where(parent => path.StartsWith($"{parent.Name}.", StringComparison.Ordinal))
            .Select(parent => FindText(parent.Value, path[(parent.Name.Length + 1)..]))
            .FirstOrDefault(static text => text is not null);
    }

    // The library's messages can quote the token and the configuration.
    private static AuthenticationException Rejection(Exception error) => new(error switch
    {
        SecurityTokenInvalidLifetimeException => "the token has expired, is not valid yet or has no expiry",
        SecurityTokenInvalidAudienceException => "the token is for another audience",
        SecurityTokenInvalidIssuerException => "the token is from another issuer",
        SecurityTokenInvalidSignatureException => "the token is not signed by a known key of the issuer",
        _ => "the token is not a valid JWT",
    });
}
