using System.Security.Authentication;
using System.Security.Cryptography;
using System.Text;
using ClusterLog.Broker.Controllers.Accounts;
using ClusterLog.Broker.State.Accounts;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Sasl;
using ClusterLog.Protocol.Security;
using ClusterLog.Protocol.Transports;
using ClusterLog.Replication.Foundation;
using ClusterLog.Replication.Peers;

namespace ClusterLog.Broker.Services.Authentication;

/// <summary>
/// Turns credentials into principals, for all connections of a broker. Wrong credentials throw <see cref="AuthenticationException"/>,
/// and transient failures <see cref="BrokerException"/>. Thread safe.
/// </summary>
internal sealed class Authenticator(ClientServices services) : IAsyncDisposable
{
    /// <summary>An address may fail as often as this many users, which bounds guessing one password for many names.</summary>
    private const int NamesPerAddress = 25;
    private const int RetryMs = 100;
    private const int NameLengthMax = 255;

    private readonly LoginThrottle _throttle = new(services.Options.Authentication.FailuresPerMinuteMax, services.Time);
    private readonly LoginThrottle _addressThrottle = new(NamesPerAddress * services.Options.Authentication.FailuresPerMinuteMax, services.Time);
    private readonly SemaphoreSlim _hashing = new(Math.Max(1, Environment.ProcessorCount / 4));
    private readonly TokenValidator? _tokens =
        services.Options.Authentication.Oidc is { Issuer.Length: > 0 } oidc ? new(oidc, services.Time, services.Logger) : null;

    /// <summary>Fails while the accounts may be stale, or the first admin is still to be created.</summary>
    public void RequireReady()
    {
        if (!services.Metadata.HasCaughtUp
            || (services.Metadata.Snapshot.Security.Users.IsEmpty && !string.IsNullOrEmpty(services.Options.Authentication.AdminPasswordFile)))
        {
            throw new BrokerException(ErrorCode.MetadataNotAvailable, "The broker is starting and cannot check logins yet.", RetryMs);
        }
    }

    public UserAccount? Find(string user) => services.Metadata.Snapshot.Security.Users.GetValueOrDefault(user);

    /// <summary>The user's verifiers, or a decoy whose salt is the same on all brokers and after restarts.</summary>
    public ScramVerifier[] VerifiersOf(string user, UserAccount? account, ScramMechanism mechanism)
    {
        // Computed for known users too, so that both cases take the same time.
        var salt = HMACSHA256.HashData(
            BitConverter.GetBytes(services.Metadata.Snapshot.ClusterId), Encoding.UTF8.GetBytes($"{mechanism},{user}"));
        var key = RandomNumberGenerator.GetBytes(ScramVerifier.KeyBytesOf(mechanism));
        return account?.FindVerifiers(mechanism) is [_, ..] verifiers
            ? verifiers
            : [new(mechanism, ScramVerifier.IterationsDefault, salt.AsMemory(0, ScramVerifier.SaltBytes), key, key)];
    }

    /// <summary>Hashes a password on the calling thread or the pool. At most a quarter of the cores do so at once.</summary>
    public async Task<Principal> CheckPasswordAsync(Caller caller, string user, UserAccount? account, string password)
    {
        Throttle(caller, user, hasFailed: false);
        await _hashing.WaitAsync(caller.Closed);
        try
        {
            var mechanism = account?.Verifiers.FirstOrDefault()?.Mechanism ?? ScramMechanism.Sha256;
            var isMatch = ScramVerifier.MatchesAny(VerifiersOf(user, account, mechanism), password);
            return Conclude(caller, user, isMatch ? account : null, SaslMechanisms.Plain);
        }
        finally
        {
            _hashing.Release();
        }
    }

    /// <summary>Ends a password check.</summary>
    /// <param name="proven">The account, if the password was right.</param>
    public Principal Conclude(Caller caller, string user, UserAccount? proven, string mechanism)
    {
        var isValid = proven is not null && proven.CredentialVersion == Find(user)?.CredentialVersion;
        Throttle(caller, user, hasFailed: !isValid);
        return isValid
            ? new(user, mechanism) { CredentialVersion = proven!.CredentialVersion }
            : throw new AuthenticationException("wrong user name or password");
    }

    public async Task<Principal> CheckTokenAsync(string token, CancellationToken cancellationToken)
    {
        var tokens = _tokens ?? throw new AuthenticationException("this broker has no Authentication.Oidc.Issuer and accepts no tokens");
        var (user, expiresAt, key, isUnverifiedEmail) = await tokens.ValidateAsync(token, cancellationToken);
        if (user.Length > NameLengthMax || user.Any(char.IsControl))
        {
            throw new AuthenticationException($"the token's user name has control characters or more than {NameLengthMax} characters");
        }

        var account = Find(user);
        if (isUnverifiedEmail && services.Metadata.Snapshot.Security.HasAdminRights(user))
        {
            throw new AuthenticationException("a token with an unverified email address cannot log in as an admin");
        }

        return user is SecurityNames.Admin or SecurityNames.Anonymous or SecurityNames.Any || account is { Verifiers.IsEmpty: false }
            ? throw new AuthenticationException("a token cannot log in as a reserved user or a user who has a password")
            : new(user, SaslMechanisms.OAuthBearer)
            {
                CredentialVersion = account?.CredentialVersion,
                ExpiresAt = expiresAt,
                SigningKey = key,
            };
    }

    /// <summary>The user for whom a broker issued a ticket to its gateways.</summary>
    public async Task<Principal> CheckTicketAsync(string ticket, CancellationToken cancellationToken)
    {
        try
        {
            var holder = await services.Tickets.RedeemAsync(ticket, cancellationToken)
                ?? throw new AuthenticationException("the ticket is unknown, used or expired");
            var principal = new Principal(holder.User, SaslMechanisms.Ticket)
            {
                CredentialVersion =
                    holder.CredentialVersion == LoginTickets.Holder.NoAccount ? null : holder.CredentialVersion,
                IsRouting = holder.IsRouting,
            };
            return IsValid(principal) ? principal : throw new BrokerException(ErrorCode.MetadataNotAvailable, "The accounts changed during the login.", RetryMs);
        }
        catch (PeerUnavailableException)
        {
            throw new BrokerException(ErrorCode.MetadataNotAvailable, "The broker that issued the ticket cannot be reached.", RetryMs);
        }
    }

    /// <summary>The user of a client certificate, or null and the reason. Deleting the user revokes it.</summary>
    public Principal? Identify(CertificateLogin certificate, out string? refusal)
    {
        var account = Find(certificate.User);
        refusal = certificate.Refusal ?? account switch
        {
            _ when certificate.ExpiresAt <= services.Time.GetUtcNow() => "certificate has expired",
            null => $"certificate names {CertificateChecks.Quote(certificate.User)}, which is not a user",
            _ when services.Metadata.Snapshot.Security.HasAdminRights(account.Name) => certificate.AdminRefusal,
            _ => null,
        };
        return refusal is not null ? null : new(account!.Name, SaslMechanisms.External)
        {
            CredentialVersion = account.CredentialVersion,
            ExpiresAt = certificate.ExpiresAt,
            AdminRefusal = certificate.AdminRefusal,
        };
    }

    /// <summary>The refusal, if the user has gained admin rights that this login must not have.</summary>
    public string? CheckAdminRights(Principal principal) =>
        principal.AdminRefusal is { } refusal && services.Metadata.Snapshot.Security.HasAdminRights(principal.Name)
            ? refusal
            : null;

    /// <summary>
    /// False once a login has expired, its token's signing key is no longer trusted, or its account was created,
    /// deleted, given a new password or given admin rights that its certificate must not have.
    /// </summary>
    public bool IsValid(Principal principal) => principal.IsAnonymous
        || (Find(principal.Name)?.CredentialVersion == principal.CredentialVersion
            && CheckAdminRights(principal) is null
            && !(principal.ExpiresAt <= services.Time.GetUtcNow())
            && (principal.SigningKey is not { } key || _tokens!.Trusts(key)));

    // The semaphore has no wait handle, and a hash in progress still releases it.
    public ValueTask DisposeAsync() => _tokens?.DisposeAsync() ?? default;

    public void Throttle(Caller caller, string user, bool hasFailed)
    {
        _throttle.Check(caller.Host, user, hasFailed);
        _addressThrottle.Check(caller.Host, string.Empty, hasFailed);
    }
}
