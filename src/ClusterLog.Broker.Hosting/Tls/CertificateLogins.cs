using System.Formats.Asn1;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text.RegularExpressions;
using ClusterLog.Broker.Hosting.Options;
using ClusterLog.Protocol.Security;
using ClusterLog.Protocol.Transports;

namespace ClusterLog.Broker.Hosting.Tls;

/// <summary>Decides which user a client certificate logs in as, for every front end. Thread safe.</summary>
internal sealed class CertificateLogins(CertificateStore certificates)
{
    private readonly CertificateLoginSettings _settings = certificates.Settings.Login;
    private readonly UserNameRules _rules = new(certificates.Settings.Login.UserRules);

    public CertificateLogin Map(PresentedCertificate client)
    {
        var certificate = client.Certificate;
        var login = new CertificateLogin(string.Empty, certificate.NotAfter.ToUniversalTime(), client.Rejection);
        if (client.Rejection is not null)
        {
            return login;
        }

        var (user, names) = UserOf(certificate);
        if (!string.IsNullOrEmpty(user))
        {
            return CheckIssuer(client, login with { User = user });
        }

        var reason = names.Count == 0
            ? $"Tls.Login.UserFrom is {_settings.UserFrom.ToString().ToLowerInvariant()}, and finds no name in it"
            : $"Tls.Login.UserRules find no user for {CertificateChecks.Quote(string.Join(", ", names))}";
        return login with { Refusal = $"{CertificateChecks.Name(certificate)} does not identify a user: {reason}" };
    }

    private (string? User, List<string> Names) UserOf(X509Certificate2 certificate)
    {
        List<string> names = [];
        try
        {
            names = CertificateNames.Read(certificate, _settings.UserFrom);
            return (names.Select(_rules.Apply).FirstOrDefault(static user => user is not null), names);
        }
        catch (Exception error) when (
            error is AsnContentException or CryptographicException or RegexMatchTimeoutException)
        {
            // A name that cannot be read or matched identifies nobody.
            return (null, names);
        }
    }

    private CertificateLogin CheckIssuer(PresentedCertificate client, CertificateLogin login)
    {
        var (trust, certificate) = (certificates.Trust, client.Certificate);
        if (trust.LoginIssuers is { } allowed)
        {
            // A self-signed certificate in the CA file is its own issuer.
            var issuer = client.Issuers is [var first, ..] ? first : certificate;
            return allowed.Any(ca => TrustedCas.IsSameCa(ca, issuer)) ? login : login with
            {
                Refusal = $"{CertificateChecks.Name(certificate)} is issued by "
                    + $"{client.IssuerName}, which is not in Tls.Login.IssuersFile",
            };
        }

        var standing = trust.Clients.StandingOf(client);
        if (standing != IssuerStanding.Listed)
        {
            certificates.WarnOfUnlisted(client, "client", "Tls.Login.IssuersFile");
        }

        // Other users still log in: their CA may be one that the operator meant to trust through the root.
        return standing is IssuerStanding.BesideOwn or IssuerStanding.BesideListed
            ? login with { AdminRefusal = trust.Clients.DescribeUnlisted(client, "a user with admin rights") }
            : login;
    }
}
