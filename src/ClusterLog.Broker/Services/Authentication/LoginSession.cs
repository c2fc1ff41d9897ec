using System.Security.Authentication;
using System.Text;
using ClusterLog.Broker.Foundation.Options;
using ClusterLog.Broker.State.Accounts;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Sasl;
using ClusterLog.Protocol.Security;
using ClusterLog.Replication.Foundation;

namespace ClusterLog.Broker.Services.Authentication;

/// <summary>The SASL exchanges of one connection, of any protocol. Sets <see cref="Caller.Principal"/>.</summary>
/// <param name="certificate">Null if the client presented none.</param>
internal sealed class LoginSession(
    Authenticator authenticator,
    ClientServices services,
    Caller caller,
    bool isEncrypted,
    CertificateLogin? certificate)
{
    private static readonly TimeSpan FailureDelay = TimeSpan.FromMilliseconds(250);

    private readonly Lock _gate = new();
    private int _invalidChecks;
    private bool _isBusy;
    private bool _isUserFixed;
    private volatile bool _hasAttempted;
    private string _mechanism = string.Empty;
    private string _user = string.Empty;
    private string? _certificateRefusal;
    private UserAccount? _account;
    private ScramServer? _scram;

    /// <summary>Whether the client must still log in. One that has tried cannot fall back to anonymous.</summary>
    public bool IsPending =>
        caller.Principal.IsAnonymous && (_hasAttempted || services.Options.Authentication.Mode == AuthenticationMode.Required);

    /// <summary>
    /// Call once a second; true if the connection must be closed. One call of grace lets a renewal finish, and a user who changes
    /// their own password get the answer.
    /// </summary>
    public bool CheckRevoked() => (_invalidChecks = authenticator.IsValid(caller.Principal) ? 0 : _invalidChecks + 1) > 1;

    /// <summary>Audits a request from a client without credentials, and returns its error.</summary>
    public BrokerException Deny(string action)
    {
        var refusal = caller.Principal.IsAnonymous
            ? _certificateRefusal
            : authenticator.CheckAdminRights(caller.Principal);
        if (refusal is not null)
        {
            services.Audit.Record(caller, action, "cluster", AuditOutcome.Denied, $"the client's {refusal}");
            return new(ErrorCode.AuthenticationRequired, $"The broker requires a login, and the client's {refusal}.");
        }

        services.Audit.Record(caller, action, "cluster", AuditOutcome.Denied, "no credentials");
        return new(ErrorCode.AuthenticationRequired, services.Options.HasCertificateLogin
            ? "The broker requires a login: a user name and password, a token or a client certificate."
            : "The broker requires a login: a user name and password, or a token. Certificate login is off.");
    }

    /// <summary>Whether a service may be called. From then on, only the same user can log in again.</summary>
    public bool TryAdmit()
    {
        if (!_isUserFixed)
        {
            lock (_gate)
            {
                _isUserFixed = !IsPending;
            }

            // Not before: the client might have gone on to log in with a password or token.
            if (_certificateRefusal is { } refusal && caller.Principal.IsAnonymous)
            {
                AuditCertificateRefusal(refusal);
            }
        }

        // CheckRevoked alone would leave the connection a second or two to use new admin rights.
        return _isUserFixed && authenticator.CheckAdminRights(caller.Principal) is null;
    }

    /// <summary>Audits why the client's certificate does not log in, as a failed EXTERNAL exchange would.</summary>
    public void AuditCertificateRefusal(string refusal) => services.Audit.Record(
        caller,
        AuditLog.Login,
        $"user:{certificate?.User}",
        AuditOutcome.Failed,
        $"{SaslMechanisms.External}: the client's {refusal}");

    /// <summary>Logs in by the client certificate, if there is one and it names a user.</summary>
    /// <exception cref="BrokerException">The accounts are not known yet.</exception>
    public void UseCertificate()
    {
        if (certificate is not null && !_hasAttempted)
        {
            authenticator.RequireReady();
            if (authenticator.Identify(certificate, out _certificateRefusal) is { } principal)
            {
                Accept(principal);
            }
        }
    }

    /// <summary>Answers one SASL message, on the thread pool. The principal is null while the exchange continues.</summary>
    /// <param name="mechanism">Starts an exchange; empty continues one.</param>
    /// <exception cref="BrokerException">The exchange has failed.</exception>
    public async Task<(byte[] Reply, Principal? Principal)> StepAsync(string mechanism, byte[] message)
    {
        if (Interlocked.Exchange(ref _isBusy, true))
        {
            throw new BrokerException(ErrorCode.InvalidArgument, "Wait for the answer to a SASL message before sending the next.");
        }

        try
        {
            var scram = BeginStep(mechanism);
            await Task.Yield();
            authenticator.RequireReady();
            var text = SaslText.Decode(message);
            var (reply, principal) = mechanism.Length > 0 ? await StartAsync(mechanism, text) : FinishScram(scram, text);
            if (principal is not null)
            {
                Accept(principal);
            }

            return (Encoding.UTF8.GetBytes(reply), principal);
        }
        catch (Exception error) when (error is AuthenticationException or BrokerException { Code: ErrorCode.TooManyRequests })
        {
            throw await FailAsync(error);
        }
        finally
        {
            Volatile.Write(ref _isBusy, false);
        }
    }

    private ScramServer? BeginStep(string mechanism)
    {
        lock (_gate)
        {
            // A token stays valid while it is renewed: the renewal may be slow, or fail because the issuer is down.
            var isRenewal = mechanism == SaslMechanisms.OAuthBearer && caller.Principal.Mechanism == mechanism;
            if (!_isUserFixed && !isRenewal)
            {
                (_hasAttempted, caller.Principal) = (true, Principal.Anonymous);
            }
        }

        if (mechanism.Length > 0)
        {
            (_mechanism, _user, _account) = (mechanism, string.Empty, null);
        }

        return Interlocked.Exchange(ref _scram, null);
    }

    private async Task<(string, Principal?)> StartAsync(string mechanism, string message)
    {
        switch (mechanism)
        {
            case SaslMechanisms.ScramSha256 or SaslMechanisms.ScramSha512:
                var hash = mechanism == SaslMechanisms.ScramSha256 ? ScramMechanism.Sha256 : ScramMechanism.Sha512;
                _scram = new(message, name => authenticator.VerifiersOf(name, Claim(name), hash), Scram.NewNonce());
                return (_scram.First, null);
            case SaslMechanisms.Plain or SaslMechanisms.OAuthBearer when !isEncrypted:
                throw new AuthenticationException($"{mechanism} requires TLS");
            case SaslMechanisms.Plain:
                var (user, password) = SaslText.ParsePlain(message);
                return (string.Empty, await authenticator.CheckPasswordAsync(caller, user, Claim(user), password));
            case SaslMechanisms.OAuthBearer:
                var (actAs, token) = SaslText.ParseBearer(message);
                var bearer = await authenticator.CheckTokenAsync(token, caller.Closed);
                SaslText.RequireSelf(actAs, bearer.Name);
                return (string.Empty, bearer);
            case SaslMechanisms.Ticket:
                return (string.Empty, await authenticator.CheckTicketAsync(message, caller.Closed));
            case SaslMechanisms.External:
                Claim(certificate?.User ?? throw Deny(AuditLog.Login));
                SaslText.RequireSelf(message, _user);
                return (string.Empty, authenticator.Identify(certificate, out var refusal)
                    ?? throw new AuthenticationException($"the client's {refusal}"));
            default:
                _mechanism = "unknown";
                throw new AuthenticationException("the mechanism must be SCRAM-SHA-256, SCRAM-SHA-512, PLAIN, OAUTHBEARER or EXTERNAL");
        }
    }

    private (string, Principal?) FinishScram(ScramServer? scram, string message)
    {
        var final = (scram ?? throw new AuthenticationException("no exchange is in progress")).Verify(message);
        return (final!, authenticator.Conclude(caller, _user, final is null ? null : _account, _mechanism));
    }

    private UserAccount? Claim(string user) => _account = authenticator.Find(_user = user);

    private void Accept(Principal principal)
    {
        caller.HasTicket = principal.Mechanism == SaslMechanisms.Ticket;
        if (caller.HasTicket && principal is { Name: SecurityNames.Anonymous, IsRouting: false })
        {
            // The ticket only shows that this is a gateway. Its caller stays anonymous.
            _hasAttempted = false;
            return;
        }

        lock (_gate)
        {
            caller.Principal = !_isUserFixed || principal.Name == caller.Principal.Name
                ? principal
                : throw new AuthenticationException("a connection in use cannot change its user");
        }

        var method = AuditDetails.Login(principal.Mechanism);
        services.Audit.Record(caller, AuditLog.Login, $"user:{principal.Name}", AuditOutcome.Succeeded, method);
    }

    // The delay slows guessing. It also lets this broker apply an account change that another has just acknowledged.
    private async Task<BrokerException> FailAsync(Exception error)
    {
        var detail = $"{AuditDetails.Login(_mechanism)}: {error.Message}";
        services.Audit.Record(caller, AuditLog.Login, $"user:{_user}", AuditOutcome.Failed, detail);
        await Task.Delay(FailureDelay, services.Time, caller.Closed);
        return error as BrokerException ?? (authenticator.Find(_user)?.CredentialVersion == _account?.CredentialVersion
            ? new BrokerException(ErrorCode.AuthenticationFailed, $"Login failed: {error.Message}.")
            : new BrokerException(ErrorCode.MetadataNotAvailable, "The accounts changed during the login."));
    }
}
