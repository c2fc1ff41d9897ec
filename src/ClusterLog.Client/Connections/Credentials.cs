using ClusterLog.Protocol.Security;

namespace ClusterLog.Client;

/// <summary>
/// How a client logs in: a user with a password, or a bearer token. Without either, the broker uses the client certificate, if any.
/// A broker with authentication off ignores credentials.
/// </summary>
public sealed record Credentials
{
    /// <summary>The user name. Requires <see cref="Password"/> or <see cref="PasswordFile"/>.</summary>
    public string? User { get; init; }

    /// <summary>The password. SCRAM proves it without sending it.</summary>
    public string? Password { get; init; }

    /// <summary>A file with the password on one line, read for each new connection.</summary>
    public string? PasswordFile { get; init; }

    /// <summary>SCRAM's hash function; default SHA-256.</summary>
    public ScramMechanism Mechanism { get; init; } = ScramMechanism.Sha256;

    /// <summary>A file with an OIDC token, read for each login and renewal. Requires TLS.</summary>
    public string? TokenFile { get; init; }

    /// <summary>
    /// Returns an OIDC token. Each connection calls it to log in, and again after half of the token's remaining lifetime, so it must be
    /// thread safe and should cache. A call may outlast the connect timeout, and is cancelled after the client's
    /// <see cref="ClusterLogClientOptions.RequestTimeout"/>. Its exceptions are retried. Requires TLS.
    /// </summary>
    public Func<CancellationToken, ValueTask<string>>? TokenProvider { get; init; }

    /// <summary>Issues a login ticket for each new connection. Only gateways inside a broker have one.</summary>
    internal Func<string>? IssueTicket { get; init; }

    /// <summary>Sends the password with PLAIN instead of proving it. Requires TLS. Only links set it.</summary>
    internal bool UsesPlain { get; init; }

    internal bool HasToken => TokenProvider is not null || !string.IsNullOrEmpty(TokenFile);

    /// <summary>Returns a description of the credentials that omits the password.</summary>
    public override string ToString() => HasToken ? "token" : string.IsNullOrEmpty(User) ? "none" : $"user {User}";

    internal void Validate()
    {
        var secrets = new[] { Password, PasswordFile, TokenFile }.Count(static text => !string.IsNullOrEmpty(text)) + (TokenProvider is null ? 0 : 1);
        if (secrets > 1 || string.IsNullOrEmpty(User) == (secrets == 1 && !HasToken))
        {
            throw new ArgumentException("Credentials take either User with one of Password and PasswordFile, or one of TokenFile and TokenProvider.");
        }

        if (!Enum.IsDefined(Mechanism))
        {
            throw new ArgumentException($"Credentials.Mechanism must be Sha256 or Sha512; found {Mechanism}.");
        }
    }
}
