using System.Security.Authentication;
using ClusterLog.Broker.Foundation;
using ClusterLog.Broker.Foundation.Options;
using ClusterLog.Protocol;
using Microsoft.AspNetCore.Authentication.JwtBearer;
using Microsoft.Extensions.Logging;
using Microsoft.IdentityModel.Protocols.OpenIdConnect;
using Microsoft.IdentityModel.Tokens;

namespace ClusterLog.Broker.Services.Authentication;

/// <summary>Validates OIDC bearer tokens with ASP.NET Core's JWT handler, discovery and key cache. Thread safe.</summary>
internal sealed class TokenValidator : IDisposable
{
    private const int KeyAttemptsMax = 8;
    private const int RetryMs = 1000;

    private static readonly TimeSpan KeyPollInterval = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan NotBeforeTolerance = TimeSpan.FromMinutes(1);

    private readonly OidcOptions _options;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private readonly JwtBearerOptions _jwt;
    private long _retryAt;

    public TokenValidator(OidcOptions options, TimeProvider time, ILogger logger)
    {
        (_options, _time, _logger) = (options, time, logger);
        var isRemote = !new Uri(options.Issuer).IsLoopback;
        _jwt = new JwtBearerOptions
        {
            Authority = options.Issuer,
            Audience = options.Audience,
            MapInboundClaims = false,
            RequireHttpsMetadata = isRemote,
            BackchannelHttpHandler = new SocketsHttpHandler { UseProxy = isRemote },
            BackchannelTimeout = TimeSpan.FromSeconds(3),
            RefreshInterval = TimeSpan.FromSeconds(1),
            AutomaticRefreshInterval = TimeSpan.FromMinutes(15),
        };
        _jwt.TokenValidationParameters.LifetimeValidator = IsCurrent;
        _jwt.TokenValidationParameters.ValidAlgorithms = ["RS256", "RS384", "RS512", "PS256", "PS384", "PS512", "ES256", "ES384", "ES512"];
        new JwtBearerPostConfigureOptions().PostConfigure(JwtBearerDefaults.AuthenticationScheme, _jwt);
    }

    /// <exception cref="AuthenticationException">The token is invalid.</exception>
    /// <exception cref="BrokerException">MetadataNotAvailable: the issuer has not been reached yet.</exception>
    public async Task<(string User, DateTimeOffset ExpiresAt)> ValidateAsync(string token, CancellationToken cancellationToken)
    {
        var result = await CheckAsync(token, cancellationToken);
        for (var attempt = 1; attempt < KeyAttemptsMax && result.Exception is SecurityTokenSignatureKeyNotFoundException; attempt++)
        {
            // The issuer may have rotated its key. The refresh is rate-limited and runs in the background.
            _jwt.ConfigurationManager!.RequestRefresh();
            await Task.Delay(KeyPollInterval, _time, cancellationToken);
            result = await CheckAsync(token, cancellationToken);
        }

        if (!result.IsValid)
        {
            throw new AuthenticationException(Describe(result.Exception));
        }

        return result.Claims.TryGetValue(_options.UserClaim, out var claim) && claim is string { Length: > 0 } subject
            ? (_options.UserPrefix + subject, DateTime.SpecifyKind(result.SecurityToken.ValidTo, DateTimeKind.Utc))
            : throw new AuthenticationException($"the token has no text claim '{_options.UserClaim}'");
    }

    public void Dispose() => _jwt.Backchannel.Dispose();

    // The library's messages can quote the token and the configuration.
    private static string Describe(Exception error) => error switch
    {
        SecurityTokenInvalidLifetimeException => "the token has expired, is not valid yet or has no expiry",
        SecurityTokenInvalidAudienceException => "the token is for another audience",
        SecurityTokenInvalidIssuerException => "the token is from another issuer",
        SecurityTokenInvalidSignatureException => "the token is not signed by a known key of the issuer",
        _ => "the token is not a valid JWT",
    };

    private bool IsCurrent(DateTime? notBefore, DateTime? expires, SecurityToken token, TokenValidationParameters parameters) =>
        _time.GetUtcNow().UtcDateTime is var now && expires > now && !(notBefore > now + NotBeforeTolerance);

    // Given the configuration manager itself, the handler would accept withdrawn keys as "last known good" for an hour.
    private async Task<TokenValidationResult> CheckAsync(string token, CancellationToken cancellationToken)
    {
        var issuer = await DiscoverAsync(cancellationToken);
        var parameters = _jwt.TokenValidationParameters.Clone();
        (parameters.ValidIssuer, parameters.IssuerSigningKeys) = (issuer.Issuer, issuer.SigningKeys);
        return await _jwt.TokenHandlers[0].ValidateTokenAsync(token, parameters);
    }

    private async Task<OpenIdConnectConfiguration> DiscoverAsync(CancellationToken cancellationToken)
    {
        try
        {
            if (_time.GetTimestamp() >= Volatile.Read(ref _retryAt))
            {
                return await _jwt.ConfigurationManager!.GetConfigurationAsync(cancellationToken);
            }
        }
        catch (InvalidOperationException error)
        {
            Volatile.Write(ref _retryAt, _time.GetTimestamp() + (_time.TimestampFrequency * RetryMs / 1000));
            _logger.IssuerUnavailable(_options.Issuer, error.GetBaseException().Message);
        }

        throw new BrokerException(ErrorCode.MetadataNotAvailable, "The broker cannot fetch the token issuer's keys.", RetryMs);
    }
}
