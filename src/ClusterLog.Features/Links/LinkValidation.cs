using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Links;
using ClusterLog.Protocol.Push;
using ClusterLog.Protocol.Sasl;
using ClusterLog.Protocol.Text;
using ClusterLog.Replication.Foundation;

namespace ClusterLog.Features.Links;

/// <summary>Validates a link before it is stored or checked. Messages never repeat a secret or a URL.</summary>
internal static class LinkValidation
{
    private const int HostLengthMax = 253;

    /// <param name="keepsSecrets">Whether an empty secret stands for the stored one.</param>
    /// <exception cref="BrokerException">InvalidArgument.</exception>
    public static void Validate(LinkDefinition link, LinkSecrets secrets, bool keepsSecrets = false)
    {
        var missing = keepsSecrets ? null : LinkCredentials.FindMissing(link, secrets);
        var problem = CheckBasics(link)
            ?? CheckFilter("topics", link.Topics, link.ExcludedTopics, IsTopicPattern)
            ?? CheckFilter("groups", link.Groups, link.ExcludedGroups, IsPrintable)
            ?? CheckLogin(link, secrets)
            ?? CheckOAuth(link)
            ?? CheckRegistry(link, secrets)
            ?? CheckTls(link, secrets)
            ?? (missing is null ? null : $"{missing} is missing");
        if (problem is not null)
        {
            throw new BrokerException(ErrorCode.InvalidArgument, $"Invalid link: {problem}.");
        }
    }

    /// <summary>Refuses what no DNS answer could make allowed. Each connection is checked again.</summary>
    /// <exception cref="BrokerException">SourceNotAllowed.</exception>
    public static void RequireAllowed(LinkDefinition link, string allowedSources)
    {
        var allowed = DestinationList.ParseSources(allowedSources);
        foreach (var (host, port) in LinkAddresses.Of(link).Where(one => allowed?.MayAllow(one.Host, one.Port) != true))
        {
            throw new BrokerException(
                ErrorCode.SourceNotAllowed,
                $"{LinkAddresses.Format(host, port)} is not in the brokers' Links.AllowedSources (--link-allow). "
                + "Add the addresses of all of the source's brokers there, on every broker of this cluster.");
        }
    }

    private static string? CheckBasics(LinkDefinition link) => link switch
    {
        _ when !TopicName.IsValid(link.Name) =>
            $"'{PrintableText.Shorten(link.Name)}' must have the form of a topic name. {TopicName.Rule.TrimEnd('.')}",
        _ when !Enum.IsDefined(link.Protocol) => $"protocol {link.Protocol} is unknown",
        { Bootstrap.Count: 0 or > LinkLimits.BootstrapMax } =>
            $"it needs 1 to {LinkLimits.BootstrapMax} bootstrap addresses",
        _ when link.Bootstrap.FirstOrDefault(static text => !IsAddress(text)) is { } address =>
            address.Contains('@', StringComparison.Ordinal)
                ? "a bootstrap address cannot contain a user or password"
                : $"'{PrintableText.Shorten(address)}' is not an address of the form host:port",
        { FencesSource: true, Protocol: LinkProtocol.Kafka } => "only a ClusterLog source can be fenced",
        { Topics.Count: 0 } => "it needs at least one topic name or pattern",
        { BytesPerSecond: < 0 } => "the bandwidth limit must be positive, or 0 for none",
        { Replicas: < 0 or > MetadataLimits.ReplicasMax } =>
            $"the replica count must be 1 to {MetadataLimits.ReplicasMax}, or 0 for the default",
        _ => null,
    };

    private static string? CheckFilter(
        string what, IReadOnlyList<string> included, IReadOnlyList<string> excluded, Func<string, bool> isValid)
    {
        if (Math.Max(included.Count(LinkFilter.IsPattern), excluded.Count(LinkFilter.IsPattern))
            > LinkLimits.PatternsMax)
        {
            return $"a list of {what} can have at most {LinkLimits.PatternsMax} patterns";
        }

        return included.Concat(excluded).FirstOrDefault(text => !isValid(text)) is { } invalid
            ? $"'{PrintableText.Shorten(invalid)}' is not a valid name or pattern of {what}. A pattern is not a "
                + "regular expression: only * is special, and stands for any text"
            : null;
    }

    private static string? CheckLogin(LinkDefinition link, LinkSecrets secrets) => link switch
    {
        _ when link.Mechanism is not ("" or SaslMechanisms.Plain or SaslMechanisms.OAuthBearer
            or SaslMechanisms.ScramSha256 or SaslMechanisms.ScramSha512) =>
            "the mechanism must be PLAIN, SCRAM-SHA-256, SCRAM-SHA-512 or OAUTHBEARER; "
            + $"found '{PrintableText.Shorten(link.Mechanism)}'",
        { User: "" } => link.Mechanism.Length + secrets.Password.Length > 0
            ? "a mechanism or password needs a user"
            : null,
        _ when !IsPrintable(link.User) => "the user contains control characters",
        _ when secrets.Password.Contains('\0', StringComparison.Ordinal) => "the password contains a NUL character",
        _ => null,
    };

    private static string? CheckOAuth(LinkDefinition link) => link switch
    {
        { Mechanism: not SaslMechanisms.OAuthBearer } => link is { TokenUrl: "", TokenScope: "", SaslExtensions: "" }
            ? null
            : "a token URL, a scope and SASL extensions need the OAUTHBEARER mechanism",
        { Protocol: LinkProtocol.ClusterLog } => "OAUTHBEARER is only for Kafka's protocol",
        _ when !IsHttpUrl(link.TokenUrl) =>
            "OAUTHBEARER needs an http or https token URL without credentials or a query",
        _ when link.TokenScope.Length > 0 && !IsPrintable(link.TokenScope) => "the scope contains control characters",
        _ when link.SaslExtensions.Length > 0 && !link.SaslExtensions.Split(',').All(IsExtension) =>
            "SASL extensions must be name=value pairs separated by commas; a name has only letters, and is not 'auth'",
        _ => null,
    };

    private static string? CheckRegistry(LinkDefinition link, LinkSecrets secrets) => link switch
    {
        { RegistryUser: "" } when secrets.RegistryPassword.Length > 0 => "a registry password needs a registry user",
        { RegistryUrl: "" } => link.RegistryUser.Length > 0 ? "a registry user needs a registry URL" : null,
        { Protocol: LinkProtocol.ClusterLog } => "a ClusterLog source serves its schemas without a registry URL",
        _ when !IsHttpUrl(link.RegistryUrl) =>
            "the registry URL must be an http or https URL without credentials or a query",
        _ when link.RegistryUser.Any(static one => one == ':' || char.IsControl(one)) =>
            "the registry user cannot contain a colon or control characters",
        _ => null,
    };

    private static string? CheckTls(LinkDefinition link, LinkSecrets secrets)
    {
        if (!link.UsesTls && !link.HasHttpsUrl && link.CaCertificates.Length + link.ClientCertificate.Length > 0)
        {
            return "certificates need TLS to be turned on";
        }

        return CheckCertificates("the CA certificates", link.CaCertificates, LinkLimits.CaCharsMax)
            ?? CheckCertificates("the client certificate", link.ClientCertificate, LinkLimits.IdentityCharsMax)
            ?? (secrets.ClientKey.Length == 0 ? null : CheckKey(link.ClientCertificate, secrets.ClientKey));
    }

    private static string? CheckCertificates(string what, string pem, int charsMax)
    {
        if (pem.Length == 0 || pem.Length > charsMax)
        {
            return pem.Length == 0 ? null : $"{what} can have at most {charsMax} characters";
        }

        // Definitions are shown to users, and unencrypted backups hold them.
        if (pem.Contains("PRIVATE KEY-----", StringComparison.Ordinal))
        {
            return $"{what} must not include a private key; give the client key separately";
        }

        var certificates = new X509Certificate2Collection();
        var invalid = $"{what} must be complete PEM certificates";
        try
        {
            // The import skips damaged blocks.
            certificates.ImportFromPem(pem);
            var expected = pem.AsSpan().Count("-----BEGIN CERTIFICATE-");
            return certificates.Count > 0 && certificates.Count == expected ? null : invalid;
        }
        catch (CryptographicException)
        {
            return invalid;
        }
        finally
        {
            foreach (var certificate in certificates)
            {
                certificate.Dispose();
            }
        }
    }

    private static string? CheckKey(string certificate, string key)
    {
        if (certificate.Length == 0 || key.Length > LinkLimits.IdentityCharsMax)
        {
            return $"a client key needs a client certificate, and at most {LinkLimits.IdentityCharsMax} characters";
        }

        try
        {
            X509Certificate2.CreateFromPem(certificate, key).Dispose();
            return null;
        }
        catch (Exception error) when (error is CryptographicException or ArgumentException)
        {
            return "the client key must be the unencrypted PEM key of the first client certificate";
        }
    }

    private static bool IsAddress(string text) =>
        IsPrintable(text)
        && AddressParser.TryParse(text, out var host, out var port)
        && port != 0
        && host.Length <= HostLengthMax
        && Uri.CheckHostName(host.Trim('[', ']')) != UriHostNameType.Unknown;

    private static bool IsHttpUrl(string text) =>
        IsPrintable(text)
        && Uri.TryCreate(text, UriKind.Absolute, out var url)
        && url is { Scheme: "http" or "https", UserInfo: "", Query: "", Fragment: "" };

    private static bool IsExtension(string pair) =>
        pair.Split('=', 2) is [not ("" or "auth") and var name, var value]
        && name.All(char.IsAsciiLetter)
        && IsPrintable(value);

    private static bool IsTopicPattern(string text) => TopicName.IsValid(text.Replace('*', 'x'));

    private static bool IsPrintable(string text) => text.Length > 0 && PrintableText.Escape(text) == text;
}
