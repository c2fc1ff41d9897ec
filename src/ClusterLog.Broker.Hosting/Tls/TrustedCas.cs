using System.Security.Cryptography.X509Certificates;
using ClusterLog.Protocol.Transports;

namespace ClusterLog.Broker.Hosting.Tls;

/// <summary>
/// The CAs for one purpose. A company's root vouches for every team's intermediate, so this also tells the
/// cluster's own intermediates from the others. Immutable.
/// </summary>
internal sealed class TrustedCas
{
    /// <summary>The file for every purpose that has none of its own.</summary>
    public const string DefaultSetting = "Tls.CaFile";

    private readonly X509Certificate2[] _ownIssuer;
    private readonly HashSet<string> _aboveListed;
    private readonly HashSet<string> _aboveOwn;

    /// <param name="setting">The setting that names the CA file, for messages.</param>
    /// <param name="tls">The CAs and the broker's certificate.</param>
    public TrustedCas(string setting, TlsSnapshot tls)
    {
        (Setting, Tls) = (setting, tls);
        _ownIssuer = [.. tls.Identity!.IntermediateCertificates.Take(1)];
        _aboveListed = IssuerNamesOf(Listed);
        _aboveOwn = IssuerNamesOf(tls.Identity.IntermediateCertificates);
    }

    public string Setting { get; }

    public TlsSnapshot Tls { get; }

    /// <summary>
    /// Whether a member of the cluster is refused if its issuer is beside a listed one. Released versions accept such
    /// a member under Tls.CaFile, so refusing it there would split a cluster during its upgrade.
    /// </summary>
    public bool IsStrict => Setting != DefaultSetting;

    public IEnumerable<X509Certificate2> Listed => Tls.Authorities ?? [];

    /// <summary>Whether two certificates are of the same CA. A renewed CA keeps its name and key.</summary>
    public static bool IsSameCa(X509Certificate2 one, X509Certificate2 other) =>
        one.Subject == other.Subject && one.GetPublicKey().AsSpan().SequenceEqual(other.GetPublicKey());

    /// <summary>Verifies the broker's own certificate.</summary>
    public PresentedCertificate VerifyOwn(params ReadOnlySpan<string> usages) =>
        Tls.Verify(Tls.Identity!.TargetCertificate, Tls.Identity.IntermediateCertificates, usages);

    /// <summary>Whether the file has a CA above the broker's own intermediate, but not that intermediate.</summary>
    public bool IsWiderThanOwnIssuer() =>
        Listed.Any(ca => _aboveOwn.Contains(ca.Subject) && !_aboveListed.Contains(ca.Subject));

    /// <param name="verified">A certificate that these CAs have verified.</param>
    public IssuerStanding StandingOf(PresentedCertificate verified)
    {
        var nearest = verified.Issuers.FirstOrDefault(
            issuer => Listed.Concat(_ownIssuer).Any(known => IsSameCa(known, issuer)));
        return verified.Issuers.Count == 0 || ReferenceEquals(nearest, verified.Issuers[0]) ? IssuerStanding.Listed
            : nearest is null ? IssuerStanding.Unlisted
            : _aboveListed.Contains(nearest.Subject) ? IssuerStanding.BesideListed
            : _aboveOwn.Contains(nearest.Subject) ? IssuerStanding.BesideOwn
            : IssuerStanding.Unlisted;
    }

    /// <summary>Says that a certificate's issuer is not listed, and what to do, as part of a sentence.</summary>
    /// <param name="refused">The certificate.</param>
    /// <param name="role">What it is refused as.</param>
    public string DescribeUnlisted(PresentedCertificate refused, string role) =>
        $"{CertificateChecks.Name(refused.Certificate)} is issued by {refused.IssuerName}, "
        + $"an intermediate CA that is not in {Setting}, so it is refused for {role}. "
        + $"If that CA is yours, append its certificate to {Setting} on every broker";

    // Names suffice here: they come from the operator's files, and a match only takes trust away.
    private static HashSet<string> IssuerNamesOf(IEnumerable<X509Certificate2> cas) =>
        [.. cas.Where(static ca => ca.Issuer != ca.Subject).Select(static ca => ca.Issuer)];
}
